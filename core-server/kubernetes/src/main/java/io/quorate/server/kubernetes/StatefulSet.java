package io.quorate.server.kubernetes;

import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The servers in the pods of a Kubernetes StatefulSet. Their ids and hosts count up from the first.
 *
 * @param first the server in pod 0, such as {@code 1@quorate-0.quorate-headless.shop.svc:2888}
 */
public record StatefulSet(PeerAddress first) {
  private static final String FIRST_ORDINAL = "-0.";

  public StatefulSet {
    String host = first.address().host();
    if (host.indexOf(FIRST_ORDINAL) <= 0 || host.indexOf(FIRST_ORDINAL) + 2 != host.indexOf('.')) {
      throw new IllegalArgumentException(
          "--stateful-set: expected ID@NAME-0.DOMAIN:PORT, found " + first);
    }
  }

  public String name() {
    return first.address().host().substring(0, first.address().host().indexOf(FIRST_ORDINAL));
  }

  public PeerAddress server(int ordinal) {
    String host = first.address().host();
    return new PeerAddress(
        first.id() + ordinal,
        new HostPort(
            name() + "-" + ordinal + host.substring(host.indexOf('.')), first.address().port()));
  }

  public List<PeerAddress> servers(int replicas) {
    return IntStream.range(0, replicas).mapToObj(this::server).toList();
  }

  /** Returns the ordinal of the pod with a host name, which may include its domain. */
  public int ordinalOf(String hostName) {
    String pod = hostName.split("\\.", 2)[0];
    String ordinal = pod.startsWith(name() + "-") ? pod.substring(name().length() + 1) : "";
    if (!ordinal.matches("[0-9]{1,3}")) {
      throw new IllegalArgumentException(
          "--stateful-set: expected a host name such as %s-0, found %s"
              .formatted(name(), hostName));
    }
    return Integer.parseInt(ordinal);
  }

  /** Returns whether a server belongs to a pod, and was not added by hand. */
  boolean contains(PeerAddress server) {
    return server.id() >= first.id()
        && server(server.id() - first.id()).address().equals(server.address());
  }
}
