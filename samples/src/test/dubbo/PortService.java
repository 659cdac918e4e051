/** The service of samples/dubbo. */
public interface PortService {
  /** Returns the port of the provider that answers. */
  int port();
}
