<?xml version="1.0" encoding="UTF-8"?>
<!-- Names the jars of a Druid for tests; lab/artifacts.py copies them to a cache. Nothing is built from this file.
     Maven must be given the property druid.version. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>druidwatch.lab</groupId>
  <artifactId>druid-under-test</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <postgresql.driver.version>42.7.2</postgresql.driver.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.druid</groupId>
      <artifactId>druid-services</artifactId>
      <version>${druid.version}</version>
      <exclusions>
        <!-- Native system metrics: served by no registry any more, and no use here. -->
        <exclusion>
          <groupId>org.hyperic</groupId>
          <artifactId>sigar</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>${postgresql.driver.version}</version>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Maven by itself chooses other versions of libraries than Druid was built with. Druid 33 runs with them. -->
    <profile>
      <id>libraries-as-released</id>
      <activation><property><name>druid.version</name><value>!33.0.0</value></property></activation>
      <dependencyManagement>
        <dependencies>
          <dependency>
            <groupId>org.apache.druid</groupId>
            <artifactId>druid</artifactId>
            <version>${druid.version}</version>
            <type>pom</type>
            <scope>import</scope>
          </dependency>
        </dependencies>
      </dependencyManagement>
    </profile>
    <profile>
      <id>druid-25</id>
      <activation><property><name>druid.version</name><value>25.0.0</value></property></activation>
      <dependencies>
        <dependency>
          <groupId>org.apache.druid.extensions</groupId>
          <artifactId>postgresql-metadata-storage</artifactId>
          <version>${druid.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <!-- Three jars of this release are not in every mirror. They are left out everywhere, so that all machines test the same. -->
    <profile>
      <id>druid-37</id>
      <activation><property><name>druid.version</name><value>37.0.0</value></property></activation>
      <dependencies>
        <dependency>
          <groupId>org.apache.druid</groupId>
          <artifactId>druid-services</artifactId>
          <version>${druid.version}</version>
          <exclusions>
            <exclusion><groupId>org.hyperic</groupId><artifactId>sigar</artifactId></exclusion>
            <exclusion><groupId>org.apache.druid</groupId><artifactId>druid-sql</artifactId></exclusion>
            <exclusion><groupId>org.apache.druid</groupId><artifactId>druid-multi-stage-query</artifactId></exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>com.fasterxml.jackson.jaxrs</groupId>
          <artifactId>jackson-jaxrs-smile-provider</artifactId>
          <version>2.18.2</version>
          <exclusions>
            <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>

  <!-- Druid's own pom lists two more repositories, and Maven would try them before the one this machine is set up for.
       A repository of the same id here wins over theirs, and a disabled one is never asked. -->
  <repositories>
    <repository>
      <id>sigar</id>
      <url>file:///dev/null</url>
      <releases><enabled>false</enabled></releases>
      <snapshots><enabled>false</enabled></snapshots>
    </repository>
    <repository>
      <id>cflt-public</id>
      <url>file:///dev/null</url>
      <releases><enabled>false</enabled></releases>
      <snapshots><enabled>false</enabled></snapshots>
    </repository>
  </repositories>
</project>
