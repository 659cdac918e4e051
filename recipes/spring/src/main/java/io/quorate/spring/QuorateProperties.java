package io.quorate.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code quorate.*}. An unknown one in a configuration file fails the start.
 *
 * @param enabled false for an application that runs without Quorate: it has no client, and never
 *     runs a {@code @LeaderOnly} method
 * @param connect servers as host:port, in a list or separated by commas; the port is 2181 if left
 *     out. A path behind the last server, as in host:2181/app, contains the namespace
 * @param namespace znode that every path of the application is below; created when it does not
 *     exist
 * @param sessionTimeout after so long without contact the ensemble gives away what the application
 *     holds
 * @param requestTimeout what each operation gets, through all reconnects and retries
 * @param clientName who this is, for people who wait for its locks; by default host and process id
 * @param tls turns TLS on: a directory with ca.crt and optionally tls.crt and tls.key, or a file
 *     with the trusted authorities
 * @param tokenFile file with a token to log in with; it is read again for each connection
 * @param credentials by scheme, such as password: user:password, or digest: user:password
 * @param locks of Spring Integration's LockRegistry
 * @param leader of the tasks that only the leader runs
 */
@ConfigurationProperties(value = "quorate", ignoreUnknownFields = false)
public record QuorateProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("127.0.0.1:2181") List<String> connect,
    @DefaultValue("/") String namespace,
    @DefaultValue("10s") Duration sessionTimeout,
    @DefaultValue("15s") Duration requestTimeout,
    @Nullable String clientName,
    @Nullable String tls,
    @Nullable String tokenFile,
    @DefaultValue Map<String, String> credentials,
    @DefaultValue Locks locks,
    @DefaultValue Leader leader) {

  /**
   * Of the lock registry.
   *
   * @param path znode that the locks are below
   */
  public record Locks(@DefaultValue("/locks") String path) {}

  /**
   * Of the election.
   *
   * @param path znode of the election that the application stands in; without one it stands in none
   * @param handOver how long the title waits, when it is given back, for tasks that still run
   */
  public record Leader(@Nullable String path, @DefaultValue("10s") Duration handOver) {}

  /** Credentials are left out. */
  @Override
  public String toString() {
    return "QuorateProperties(" + connect + ", " + namespace + ")";
  }
}
