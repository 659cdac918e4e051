package io.quorate.grpc;

import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The discovery that all channels to one target share, and the resolvers of the active ones. */
record SharedDiscovery(String service, Discovery discovery, Set<Resolver> resolvers) {
  private static final int PORT_MAX = 65_535;

  static SharedDiscovery start(URI uri, Function<String, Discovery> discover) {
    if (uri.isOpaque() || uri.getAuthority() != null || !uri.getPath().matches("/[^/]+")) {
      throw invalid(uri);
    }
    String service = uri.getPath().substring(1);
    Discovery discovery = discover.apply(service).only(instance -> portOf(instance) > 0);
    if (uri.getRawQuery() != null) {
      for (String parameter : uri.getRawQuery().split("&", -1)) {
        String[] parts = parameter.split("=", 2);
        if (parts.length < 2) {
          throw invalid(uri);
        }
        String name = decode(parts[0]);
        String value = decode(parts[1]);
        discovery.only(instance -> value.equals(instance.attributes().get(name)));
      }
    }
    Set<Resolver> resolvers = ConcurrentHashMap.newKeySet();
    discovery.onChange(instances -> resolvers.forEach(Resolver::refresh));
    discovery.onProblem(problem -> resolvers.forEach(Resolver::refresh));
    return new SharedDiscovery(service, discovery.start(), resolvers);
  }

  Balancer balancer() {
    return discovery.unwrap(Balancer.class);
  }

  /** A plus sign stays, as in the version 1.2+7. */
  private static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static IllegalArgumentException invalid(URI uri) {
    return new IllegalArgumentException(
        "Expected a target such as quorate:///pay or quorate:///pay?version=2, found " + uri);
  }

  /** Returns the gRPC port of an instance. It is not positive if the attribute is invalid. */
  static int portOf(Instance instance) {
    String text = instance.attributes().get(QuorateNameResolverProvider.PORT_ATTRIBUTE);
    try {
      int port = text == null ? instance.port() : Integer.parseInt(text);
      return port <= PORT_MAX ? port : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
