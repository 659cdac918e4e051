import java.util.List;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;

/** Calls the service ten times a second, and prints each result and the known providers. */
public final class Consumer {
  public static void main(String[] args) throws InterruptedException {
    ReferenceConfig<PortService> reference = new ReferenceConfig<>();
    reference.setInterface(PortService.class);
    reference.setTimeout(5000);
    DubboBootstrap.getInstance().application("consumer").reference(reference).start();
    PortService service = reference.get();
    while (true) {
      try {
        System.out.println("answer: " + service.port());
      } catch (RpcException e) {
        System.out.println("failed: " + e);
      }
      System.out.println("providers: " + ports((ClusterInvoker<?>) reference.getInvoker()));
      Thread.sleep(100);
    }
  }

  /** Returns the providers in the registry, including those that the consumer cannot reach. */
  private static List<Integer> ports(ClusterInvoker<?> cluster) {
    return cluster.getDirectory().getAllInvokers().stream()
        .map(invoker -> invoker.getUrl().getPort())
        .sorted()
        .toList();
  }
}
