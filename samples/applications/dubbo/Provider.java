import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Offers the service until it is killed: {@code Provider PORT}. */
public record Provider(int port) implements PortService {
  public static void main(String[] args) {
    Provider provider = new Provider(Integer.parseInt(args[0]));
    ServiceConfig<PortService> service = new ServiceConfig<>();
    service.setInterface(PortService.class);
    service.setRef(provider);
    DubboBootstrap.getInstance()
        .application("provider")
        .protocol(new ProtocolConfig("dubbo", provider.port()))
        .service(service)
        .start()
        .await();
  }
}
