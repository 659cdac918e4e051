package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * The properties {@code quorate.*}. An unknown one in a configuration file fails the start.
 *
 * @param enabled Whether the application uses Quorate. Without it, LeaderOnly methods never run,
 *     and a Locked method prevents the start.
 * @param connect Servers as host:port, in a list or separated by commas. The default port is 2181.
 *     A path after the last server, as in host:2181/staging, selects an environment. The value
 *     embedded starts a server for development inside the application, and needs the test kit.
 * @param namespace Path that contains all znodes of the application. The client creates it.
 * @param sessionTimeout Time without contact to the servers after which the application loses its
 *     locks, its leadership and its registration.
 * @param requestTimeout Time limit of each operation, including reconnects and retries.
 * @param clientName Name that other clients and operators see. The default consists of the
 *     application name, the host and the process id.
 * @param labels Labels of this process, by which a stage of a rollout can choose it. The label zone
 *     defaults to the zone of the registration.
 * @param tls Directory with ca.crt and optionally tls.crt and tls.key, or a file with the trusted
 *     certificates. Setting it turns TLS on.
 * @param tokenFile File with the token for the login. The client reads it for each connection.
 * @param credentials Credentials as user:password, under the key password or digest.
 * @param locks Settings of the LockRegistry for Spring Integration.
 * @param leader Settings of the leader election.
 * @param localCopy Directory for a copy of the last valid configuration and of the instances of
 *     other services. The application starts with this copy if no server answers.
 * @param secretKeys Files with the private keys that decrypt configuration values.
 * @param config Settings of the configuration import.
 * @param registration Settings for the registration of this instance.
 * @param discovery Settings for finding other services.
 */
@ConfigurationProperties(value = "quorate", ignoreUnknownFields = false)
public record QuorateProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("127.0.0.1:2181") List<String> connect,
    @DefaultValue("/") String namespace,
    @DefaultValue("10s") Duration sessionTimeout,
    @DefaultValue("15s") Duration requestTimeout,
    @Nullable String clientName,
    @DefaultValue Map<String, String> labels,
    @Nullable String tls,
    @Nullable String tokenFile,
    @DefaultValue Map<String, String> credentials,
    @DefaultValue Locks locks,
    @DefaultValue Leader leader,
    @Nullable String localCopy,
    @DefaultValue List<String> secretKeys,
    @DefaultValue Config config,
    @DefaultValue Registration registration,
    @DefaultValue Discovery discovery) {

  /**
   * Settings of the lock registry.
   *
   * @param path Path that contains the locks of the LockRegistry.
   */
  public record Locks(@DefaultValue("/locks") String path) {}

  /**
   * Settings of the leader election.
   *
   * @param path Path of the election, for example /leaders/shop. Without it there is no election.
   * @param handOver Time that running methods, jobs and listeners get at shutdown before they are
   *     interrupted.
   * @param rank Preference for this process at the next change of a leader. Higher ranks come
   *     first.
   * @param healthGroup Health group of the actuator that a process must pass to lead, or to get
   *     jobs and partitions. Without a name, the readiness and the databases are checked.
   */
  public record Leader(
      @Nullable String path,
      @DefaultValue("10s") Duration handOver,
      @DefaultValue("0") int rank,
      @DefaultValue("") String healthGroup) {}

  /**
   * Settings of the configuration import. A central document cannot set them.
   *
   * @param refresh Whether each change triggers the refresh of Spring Cloud, if the application has
   *     it.
   * @param allowedImports Locations outside Quorate that a central document may import, each
   *     exactly as the document names it.
   * @param checkPostProcessors Classes of the environment post-processors that the check of a
   *     proposed value runs. Each needs a constructor without parameters, and must have no side
   *     effects.
   * @param embeddedFolder Folder whose files are the central configuration if the server is
   *     embedded.
   */
  public record Config(
      @DefaultValue("true") boolean refresh,
      @DefaultValue List<String> allowedImports,
      @DefaultValue List<Class<?>> checkPostProcessors,
      @Nullable String embeddedFolder) {}

  /**
   * Settings of the registration.
   *
   * @param enabled Whether this instance registers under its application name. By default it does
   *     if it has a name and a web server.
   * @param name Name of the service. The default is spring.application.name.
   * @param id Id of this instance. The default is host:port.
   * @param host Host name or address that callers use. The default is server.address, or else the
   *     address of this machine.
   * @param port Port that callers use. The default is the port of the web server.
   * @param scheme Scheme that callers use. The default is https if the web server uses TLS.
   * @param zone Zone of this instance. Its own calls prefer instances in the same zone.
   * @param attributes Further data about this instance, which callers see as metadata.
   * @param weight Share of the calls, relative to the other instances.
   * @param warmUp Time in which a new instance gains its full weight.
   * @param keepIfMissing Time for which callers may still use this instance after its session has
   *     expired.
   * @param healthGroup Health group of the actuator. The instance takes no calls while it fails. An
   *     empty name turns the check off.
   * @param drainTime Shortest time for which the instance still answers at shutdown, for callers
   *     that do not confirm a drain. The default is 2s if no caller reports, and otherwise 0s.
   * @param drainTimeout Longest wait at shutdown for the callers to finish their calls.
   */
  public record Registration(
      @Nullable Boolean enabled,
      @Nullable String name,
      @Nullable String id,
      @Nullable String host,
      @Nullable Integer port,
      @Nullable String scheme,
      @DefaultValue("") String zone,
      @DefaultValue Map<String, String> attributes,
      @DefaultValue("1") int weight,
      @DefaultValue("0s") Duration warmUp,
      @DefaultValue("10m") Duration keepIfMissing,
      @DefaultValue("readiness") String healthGroup,
      @Nullable Duration drainTime,
      @DefaultValue("10s") Duration drainTimeout) {}

  /**
   * Settings of the discovery.
   *
   * @param springCloud Whether the DiscoveryClient and the LoadBalanced clients of Spring Cloud use
   *     Quorate.
   * @param preload Patterns for the services that are loaded before their first call, so that it
   *     succeeds during an outage.
   * @param require Attributes that an instance must have to get calls, by service. An example is
   *     require.pay.version=2.
   */
  public record Discovery(
      @DefaultValue("true") boolean springCloud,
      @DefaultValue("*") List<String> preload,
      @DefaultValue Map<String, Map<String, String>> require) {}

  /**
   * {@return a builder for a client with these settings} An empty text counts as not set.
   *
   * @param application the value of {@code spring.application.name}
   * @throws IllegalArgumentException if a setting is invalid, or if {@code tls} is empty although
   *     there is a token file or a password
   */
  public QuorateClientBuilder clientBuilder(@Nullable String application) {
    String servers = String.join(",", connect);
    // The test kit replaces this value with the address of its server.
    if (servers.matches("embedded(/.*)?")) {
      throw new IllegalArgumentException(
          "quorate.connect=embedded needs io.quorate:quorate-test-kit on the class path. Add it"
              + " for development, or name your servers.");
    }
    QuorateClientBuilder builder =
        QuorateClient.builder(servers)
            .namespace(namespace)
            .sessionTimeout(sessionTimeout)
            .requestTimeout(requestTimeout);
    if (clientName != null && !clientName.isEmpty()) {
      builder.clientName(clientName);
    } else if (StringUtils.hasText(application)) {
      builder.clientName(application + " on " + QuorateClientBuilder.defaultClientName());
    }
    boolean hasSecret =
        StringUtils.hasLength(tokenFile) || StringUtils.hasLength(credentials.get("password"));
    if (hasSecret && "".equals(tls)) {
      // An environment variable that is empty by mistake must not turn the encryption off.
      throw new IllegalArgumentException(
          "The property quorate.tls is empty, so the login would travel in plain text. Set it to"
              + " the certificates, or remove it.");
    }
    if (tls != null && !tls.isEmpty()) {
      builder.tls(Path.of(tls));
    }
    if (tokenFile != null && !tokenFile.isEmpty()) {
      builder.tokenFile(Path.of(tokenFile));
    }
    credentials.forEach(
        (scheme, credential) -> {
          if (!credential.isEmpty()) {
            builder.credential(scheme, credential);
          }
        });
    return builder;
  }

  /** Leaves the credentials out. */
  @Override
  public String toString() {
    return "QuorateProperties(" + connect + ", " + namespace + ")";
  }
}
