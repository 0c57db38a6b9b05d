package druidwatch.lab;

import com.google.inject.Binder;
import com.google.inject.Provides;
import org.apache.druid.client.coordinator.Coordinator;
import org.apache.druid.guice.annotations.EscalatedGlobal;
import org.apache.druid.initialization.DruidModule;
import org.apache.druid.rpc.ServiceClient;
import org.apache.druid.rpc.ServiceClientFactory;
import org.apache.druid.rpc.ServiceLocator;
import org.apache.druid.rpc.StandardRetryPolicy;

/** druid-basic-security 37 fetches users and rights with this client. Druid 33 does not provide it. */
public final class CoordinatorClientModule implements DruidModule {
  @Override
  public void configure(Binder binder) {}

  @Provides
  @Coordinator
  public ServiceClient client(@EscalatedGlobal ServiceClientFactory factory, @Coordinator ServiceLocator leader) {
    return factory.makeClient("coordinator", leader, StandardRetryPolicy.builder().maxAttempts(6).build());
  }
}
