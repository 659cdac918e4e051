package io.quorate.server.zookeeper.config;

import io.quorate.server.config.Settings;
import java.util.List;

/** Explains why settings of ZooKeeper have no effect. */
final class ZooCfgUnused {
  private static final Group LOGGING =
      unused("conf/logback.xml configures the log", "log.", "root.", "console.", "tracelog.");

  private static final String NOT_IN_FORCE = "IS NOT IN FORCE: ";

  /** Settings with the same explanation. The first group with the beginning of a name counts. */
  private record Group(String sentence, String... beginnings) {
    boolean holds(String name) {
      return List.of(beginnings).stream().anyMatch(name::startsWith);
    }
  }

  private static Group unused(String reason, String... beginnings) {
    return new Group("is not used: " + reason, beginnings);
  }

  private static final List<Group> GROUPS =
      List.of(
          // Security.
          unused(
              "a server always needs a certificate for the host in its line server.N",
              "ssl.quorum.hostnameVerification",
              "ssl.quorum.clientHostnameVerification",
              "ssl.quorum.clientAuth"),
          new Group(
              NOT_IN_FORCE + "a client's certificate may come from any host",
              "ssl.hostnameVerification",
              "ssl.clientHostnameVerification"),
          unused(
              "changed certificates are always reloaded",
              "client.certReload",
              "sslQuorumReloadCertFiles"),
          unused(
              "tls.protocols selects the versions of TLS", "ssl.protocol", "ssl.quorum.protocol"),
          unused("it needs sslQuorum=true", "ssl.quorum.keyStore.", "ssl.quorum.trustStore."),
          unused(
              "it needs secureClientPort or client.portUnification=true",
              "ssl.keyStore.",
              "ssl.trustStore.",
              "ssl.clientAuth",
              "secureClientPortAddress"),
          new Group(
              NOT_IN_FORCE + "TLS comes from the JDK; see docs/security.md",
              "ssl",
              "fips-mode",
              "netty.server."),
          unused("the audit log always has lines of JSON", "audit."),
          unused(
              "a server needs its keytab but no Kerberos ticket",
              "jaasLoginRenew",
              "kinit",
              "kerberos.",
              "requireKerberosConfig"),
          unused(
              "ZooKeeper ignores it too; sessionRequireClientSASLAuth=true requires SASL",
              "requireClientAuthScheme"),
          new Group(
              NOT_IN_FORCE
                  + "servers authenticate each other by sslQuorum=true or by"
                  + " quorate.peer.secret.file",
              "quorum."),
          new Group(
              NOT_IN_FORCE
                  + "only kerberos.removeHostFromPrincipal and kerberos.removeRealmFromPrincipal"
                  + " change a principal",
              "security.auth_to_local"),
          new Group(
              NOT_IN_FORCE + "docs/security.md lists how clients can prove their identities",
              "authProvider",
              "DigestAuthenticationProvider.",
              "SASLAuthenticationProvider.",
              "X509AuthenticationProvider.",
              "letAnySaslUserDoX",
              "ensembleAuthName",
              "sasl",
              "superUser",
              "server.principal",
              "server.realm"),
          // Other answers to clients.
          unused("it only concerns how ZooKeeper works inside", "jute.maxbuffer.extrasize"),
          unused(
              "there is no such setting, data has at most 1 MiB; larger znodes must be split or"
                  + " moved elsewhere before the import",
              "jute.maxbuffer"),
          unused("times to live are always allowed", "extendedTypesEnabled"),
          unused(
              "an import treats znodes with such a time to live as ephemeral and deletes them",
              "emulate353TTLNodes"),
          unused(
              "empty containers are deleted as soon as they are found, however many there are",
              "znode.container.maxPerMinute"),
          unused("every session is known to all servers", "localSessions"),
          unused("every server serves clients, the leader too", "leaderServes"),
          unused(
              "a request waits while its client has many others or the server is short of memory;"
                  + " client.pending.requests.max and limits.memory.budget are the limits",
              "globalOutstandingLimit",
              "request_",
              "throttled_op_wait_time",
              "largeRequest"),
          unused(
              "connections are limited by number only, with maxCnxns and maxClientCnxns",
              "connection_throttle_",
              "clientPortListenBacklog"),
          unused(
              "a lost client is noticed by the timeout of its session",
              "tcpKeepAlive",
              "clientTcpKeepAlive"),
          // The ensemble.
          unused("each server that is no observer has one vote", "group", "weight"),
          unused("two servers serve only while both are connected", "oraclePath"),
          unused(":observer in the line server.N sets the role", "peerType"),
          unused("one server is an ensemble, too", "standaloneEnabled"),
          unused("each server is reached at the first of its addresses", "multiAddress."),
          unused(
              "election.timeout and heartbeat.interval say when a server counts as lost",
              "syncLimit",
              "cnxTimeout",
              "quorumCnxnTimeoutMs",
              "fastleader.",
              "electionPortBindRetry",
              "observer.",
              "leader.maxTimeToWaitForEpoch",
              "leaderConnectDelayDuringRetryMs"),
          unused(
              "a server may take as long as it needs to be synchronized",
              "initLimit",
              "connectToLearnerMasterLimit"),
          unused("there is only one election algorithm", "electionAlg"),
          unused("observers follow the leader itself", "observerMaster"),
          unused(
              "a server that lacks data always gets it from the leader before it votes",
              "db.autocreate",
              "datadir.autocreate",
              "snapshot.trust.empty",
              "forceSnapshotSync"),
          // Storage.
          unused(
              "log and snapshots are in one directory. Keep it for the takeover and the way back",
              "dataLogDir"),
          unused("old snapshots and logs are always deleted", "autopurge.purgeInterval"),
          unused("writes are always synced", "forceSync"),
          unused(
              "log.segment.bytes is the size of each file of the log",
              "preAllocSize",
              "txnLogSizeLimitInKb"),
          unused("snapshot.every.bytes says when a snapshot is due", "snapSizeLimitInKb"),
          unused("snapshots are not compressed", "snapshot.compression.method"),
          unused("the metric quorate.server.log.sync shows how slow the disk is", "fsync."),
          // Operations.
          unused("the results of a multi that reads have a fixed limit of 8 MiB", "multiRead."),
          unused(
              "the admin port serves only commands that read; see"
                  + " docs/operations/migrate-from-zookeeper.md",
              "admin.",
              "IPAuthenticationProvider.usexforwardedfor"),
          unused("the metrics of the JVM are always exported", "metricsProvider.exportJvmInfo"),
          unused(
              "docs/operations/metrics.md lists the metrics and their settings",
              "metricsProvider.",
              "pathStats."),
          unused("there is no JMX", "jmx."),
          unused("long pauses of the JVM are always logged", "jvm.pause."),
          LOGGING,
          unused(
              "it only concerns how ZooKeeper works inside",
              "bitHashCacheSize",
              "closeSessionTxn.",
              "commitLogCount",
              "commitProcessor.",
              "controllerPort",
              "digest.enabled",
              "enableEagerACLCheck",
              "flushDelay",
              "follower.",
              "forward_learner_requests",
              "intBufferStartingSizeBytes",
              "leader.",
              "learner.",
              "maxBatchSize",
              "maxGetChildrenResponseCacheSize",
              "maxInProcessingDeadWatchers",
              "maxResponseCacheSize",
              "maxWriteQueuePollTime",
              "messageTracker.",
              "netty.",
              "nio.",
              "serializeLastProcessedZxid.",
              "serverCnxnFactory",
              "snapshotSizeFactor",
              "syncEnabled",
              "test",
              "version",
              "watchManagerName",
              "watcherClean"));

  private ZooCfgUnused() {}

  static boolean isForLogging(String name) {
    return LOGGING.holds(name);
  }

  /** Returns the explanation, to follow the name of a setting without its prefix. */
  static String why(String name) {
    if (Settings.named(name) != null) {
      return NOT_IN_FORCE + "in this file, its name is quorate." + name;
    }
    return GROUPS.stream()
        .filter(group -> group.holds(name))
        .findFirst()
        .map(Group::sentence)
        .orElse("is not used: neither ZooKeeper nor this server knows it");
  }
}
