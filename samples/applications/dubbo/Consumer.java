import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;

/** Calls the service ten times a second, and prints each result and the known providers. */
public final class Consumer {
  public static void main(String[] args) throws InterruptedException, ExecutionException {
    ReferenceConfig<PortService> reference = new ReferenceConfig<>();
    reference.setInterface(PortService.class);
    reference.setTimeout(5000);
    DubboBootstrap.getInstance().application("consumer").reference(reference).start();
    PortService service = reference.get();
    ClusterInvoker<?> cluster = (ClusterInvoker<?>) reference.getInvoker();
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(() -> call(service, cluster), 0, 100, TimeUnit.MILLISECONDS)
        .get();
  }

  private static void call(PortService service, ClusterInvoker<?> cluster) {
    try {
      System.out.println("answer: " + service.port());
    } catch (RpcException e) {
      System.out.println("failed: " + e);
    }
    System.out.println("providers: " + ports(cluster));
  }

  /** Returns the providers in the registry, including those that the consumer cannot reach. */
  private static List<Integer> ports(ClusterInvoker<?> cluster) {
    return cluster.getDirectory().getAllInvokers().stream()
        .map(invoker -> invoker.getUrl().getPort())
        .sorted()
        .toList();
  }
}
