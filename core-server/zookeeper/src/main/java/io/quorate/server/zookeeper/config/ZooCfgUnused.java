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
          // Tuning.
          unused(
              "it only concerns how ZooKeeper works inside",
              "admin.",
              "autopurge.purgeInterval",
              "bitHashCacheSize",
              "clientPortListenBacklog",
              "clientTcpKeepAlive",
              "closeSessionTxn.",
              "cnxTimeout",
              "commitLogCount",
              "commitProcessor.",
              "connection_throttle_",
              "connectToLearnerMasterLimit",
              "controllerPort",
              "datadir.autocreate",
              "db.autocreate",
              "digest.enabled",
              "electionAlg",
              "electionPortBindRetry",
              "enableEagerACLCheck",
              "extendedTypesEnabled",
              "fastleader.",
              "flushDelay",
              "follower.",
              "forceSnapshotSync",
              "forceSync",
              "forward_learner_requests",
              "fsync.",
              "globalOutstandingLimit",
              "initLimit",
              "intBufferStartingSizeBytes",
              "IPAuthenticationProvider.usexforwardedfor",
              "jmx.",
              "jute.maxbuffer.extrasize",
              "jvm.pause.",
              "largeRequest",
              "leader.",
              "leaderConnectDelayDuringRetryMs",
              "leaderServes",
              "learner.",
              "localSessions",
              "maxBatchSize",
              "maxGetChildrenResponseCacheSize",
              "maxInProcessingDeadWatchers",
              "maxResponseCacheSize",
              "maxWriteQueuePollTime",
              "messageTracker.",
              "metricsProvider.",
              "multiAddress.",
              "multiRead.",
              "netty.",
              "nio.",
              "observer.",
              "observerMaster",
              "pathStats.",
              "preAllocSize",
              "quorumCnxnTimeoutMs",
              "request_",
              "serializeLastProcessedZxid.",
              "serverCnxnFactory",
              "snapshot.compression.method",
              "snapshot.trust.empty",
              "snapshotSizeFactor",
              "snapSizeLimitInKb",
              "standaloneEnabled",
              "syncEnabled",
              "syncLimit",
              "tcpKeepAlive",
              "test",
              "throttled_op_wait_time",
              "txnLogSizeLimitInKb",
              "version",
              "watcherClean",
              "watchManagerName",
              "znode.container.maxPerMinute"),
          // Data and votes.
          unused(
              "there is no such setting, data has at most 1 MiB; larger znodes must be split or"
                  + " moved elsewhere before the import",
              "jute.maxbuffer"),
          unused(
              "an import treats znodes with such a time to live as ephemeral: it deletes them, or"
                  + " fails if they have children",
              "emulate353TTLNodes"),
          unused(
              "log and snapshots are in one directory. Keep it for the takeover and the way back",
              "dataLogDir"),
          unused("each server that is no observer has one vote", "group", "weight"),
          unused("two servers serve only while both are connected", "oraclePath"),
          unused(":observer in the line server.N sets the role", "peerType"),
          LOGGING);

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
