"""The releases of Druid that the lab can start, and the Java that each needs beside its jars. druid/pom.xml names the jars."""
from dataclasses import dataclass, field

from .maven import HERE

EXTENSION = HERE / "extension"
MODULE = "org.apache.druid.initialization.DruidModule"
OWN_MODULES = ("PostgresqlModule", "ClientTlsModule")


@dataclass(frozen=True)
class Release:
    version: str
    files: tuple[str, ...] = ("*.java",)  # patterns in the folder of the extension
    edits: dict[str, str] = field(default_factory=dict)  # the extension is written for the default, and Java has no conditional compilation
    empty_classes: tuple[str, ...] = ()  # stand-ins for classes of missing jars, below org.apache.druid
    has_sql: bool = True

    def sources(self) -> dict[str, str]:
        """The text of each Java class that the lab adds, by its name."""
        texts = {path.stem: path.read_text() for pattern in self.files for path in sorted(EXTENSION.glob(pattern))}
        for old, new in self.edits.items():
            texts = {name: text.replace(old, new) for name, text in texts.items()}
        for empty in self.empty_classes:
            package, name = empty.rsplit(".", 1)
            rest = f"implements {MODULE} {{ public void configure(com.google.inject.Binder b) {{}} }}" if name.endswith("Module") else "{}"
            texts[name] = f"package org.apache.druid.{package};\npublic class {name} {rest}\n"
        return texts


DEFAULT = 33
RELEASES = {
    25: Release("25.0.0", files=()),  # it has Druid's own extension for PostgreSQL
    28: Release("28.0.0", edits={
        "import org.apache.druid.segment.metadata.CentralizedDatasourceSchemaConfig;": "",
        ",\n      CentralizedDatasourceSchemaConfig schemas": "",
        "tables, schemas": "tables",
    }),
    33: Release("33.0.0"),
    37: Release("37.0.0", files=("*.java", "37/*.java"), has_sql=False, edits={
        # The handler for PostgreSQL is not in these jars. PostgreSQL understands the statements of that for Derby.
        "PostgreSQLMetadataStorageActionHandlerFactory": "DerbyMetadataStorageActionHandlerFactory",
        "extends SQLMetadataConnector {": """extends SQLMetadataConnector {
            @Override
            public boolean isUniqueConstraintViolation(Throwable failure) {
              return com.google.common.base.Throwables.getCausalChain(failure).stream()
                  .anyMatch(cause -> cause instanceof SQLException sql && "23505".equals(sql.getSQLState()));
            }""",
    }, empty_classes=(
        "sql.guice.SqlModule", "sql.calcite.schema.MetadataSegmentView",
        *(f"msq.guice.{name}Module" for name in
          ("MSQIndexing", "MSQDurableStorage", "MSQExternalDataSource", "MSQSql", "SqlTask", "IndexerMemoryManagement")),
        *(f"msq.dart.guice.Dart{side}{part}Module" for side in ("Controller", "Worker") for part in ("", "MemoryManagement")),
    )),
}
