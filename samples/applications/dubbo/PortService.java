/** The service of samples/bin/dev application dubbo. */
public interface PortService {
  /** Returns the port of the provider that answers. */
  int port();
}
