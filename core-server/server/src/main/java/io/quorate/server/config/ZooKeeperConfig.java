package io.quorate.server.config;

import io.quorate.server.config.Setting.Form;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Settings for clients and monitors of ZooKeeper. */
public record ZooKeeperConfig(
    @Setting(
            name = "zookeeper.words",
            value = "isro, ruok, srvr",
            doc =
                "Four-letter words that the client port answers. Monitoring tools need mntr,"
                    + " ruok, srvr and stat. All but isro and ruok need a role, unless"
                    + " insecure = yes.")
        Set<FourLetterWord> words,
    @Setting(
            name = "zookeeper.commands.path",
            doc =
                "Path at which the admin port serves the commands of ZooKeeper's AdminServer, such"
                    + " as /commands. They need the same role as the four-letter words. With"
                    + " auth.required, insecure opens those that show paths only if they are in"
                    + " zookeeper.words.")
        @Nullable String commandsPath,
    @Setting(
            name = "zookeeper.metrics.bind",
            form = Form.HOST,
            value = "127.0.0.1",
            doc = "Address of zookeeper.metrics.port.")
        String metricsBind,
    @Setting(
            name = "zookeeper.metrics.port",
            value = "off",
            min = "off",
            max = "65535",
            doc =
                "Port that serves /metrics with ZooKeeper's names. It follows admin.tls and needs"
                    + " the role viewer, unless insecure = yes.")
        int metricsPort,
    @Setting(
            name = "zookeeper.read.only",
            value = "off",
            doc =
                "Whether clients that set canBeReadOnly can read while this server has no"
                    + " quorum. They may see old data.")
        boolean readOnlyMode,
    @Setting(
            name = "zookeeper.enforce.quota",
            value = "on",
            doc =
                "Whether this server refuses writes of its clients that exceed a hard quota."
                    + " If not, it only logs a warning, like a ZooKeeper server without"
                    + " enforceQuota.")
        boolean enforcesQuotas,
    @Setting(
            name = "zookeeper.client.addresses",
            doc =
                "Addresses at which clients reach each server. They appear in"
                    + " /zookeeper/config, where Curator reads them. List all servers or none, and"
                    + " use the same value on each server.")
        List<PeerAddress> clientAddresses,
    @Setting(
            name = "zookeeper.reconfig",
            value = "off",
            doc =
                "Whether ZooKeeper's clients may change the members with reconfig. They also need"
                    + " the permission to write /zookeeper/config. A removed server then keeps"
                    + " running, so that it can be added again.")
        boolean allowsReconfig,
    @Setting(
            name = "zookeeper.skip.acl",
            value = "off",
            doc =
                "Whether all ZooKeeper clients have all permissions on every znode, as with"
                    + " skipACL=yes. Any client can then read, change and delete all data.")
        boolean skipsAcl,
    @Setting(
            name = "zookeeper.sasl.jaas",
            doc =
                "JAAS file that turns SASL on: Kerberos with a Krb5LoginModule, otherwise"
                    + " DIGEST-MD5 with the options user_NAME. Changes take effect within seconds.")
        @Nullable Path jaas,
    @Setting(name = "zookeeper.sasl.section", value = "Server", doc = "Section of the JAAS file.")
        String jaasSection,
    @Setting(
            name = "zookeeper.sasl.super.password",
            min = "1",
            doc =
                "Replaces the password of the DIGEST-MD5 user super. This user matches every"
                    + " sasl entry of an access control list.")
        @Nullable Secret saslSuperPassword,
    @Setting(
            name = "zookeeper.sasl.allow.failed",
            value = "off",
            doc = "Whether a client may continue without an identity after a failed SASL login.")
        boolean allowsFailedSasl,
    @Setting(
            name = "zookeeper.kerberos.remove.host",
            value = "off",
            doc = "Whether the identity omits the host of a principal from this server's realm.")
        boolean removesKerberosHost,
    @Setting(
            name = "zookeeper.kerberos.remove.realm",
            value = "off",
            doc = "Whether the identity omits the realm if it is this server's realm.")
        boolean removesKerberosRealm) {}
