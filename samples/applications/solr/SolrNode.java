import java.net.InetSocketAddress;
import java.util.EnumSet;
import javax.servlet.DispatcherType;
import org.apache.solr.servlet.CoreContainerProvider;
import org.apache.solr.servlet.SolrDispatchFilter;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.servlet.ServletContextHandler;

/** Runs Solr in Jetty. Maven Central has Solr's jars, but not its start script. */
public final class SolrNode {
  public static void main(String[] args) throws Exception {
    Server jetty = new Server(new InetSocketAddress("127.0.0.1", Integer.getInteger("jetty.port")));
    ServletContextHandler solr = new ServletContextHandler(jetty, "/solr");
    solr.addEventListener(new CoreContainerProvider());
    solr.addFilter(SolrDispatchFilter.class, "/*", EnumSet.of(DispatcherType.REQUEST));
    jetty.setStopAtShutdown(true);
    jetty.start();
  }
}
