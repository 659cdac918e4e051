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
                "Four-letter words to answer. Monitoring tools need mntr, ruok, srvr and stat. All"
                    + " but isro and ruok need a role, unless insecure = yes.")
        Set<FourLetterWord> words,
    @Setting(
            name = "zookeeper.commands.path",
            doc =
                "Path of ZooKeeper's AdminServer commands on the admin port, such as /commands."
                    + " They need the same roles as four-letter words.")
        @Nullable String commandsPath,
    @Setting(
            name = "zookeeper.metrics.bind",
            form = Form.HOST,
            value = "127.0.0.1",
            doc = "Listen address of zookeeper.metrics.port.")
        String metricsBind,
    @Setting(
            name = "zookeeper.metrics.port",
            value = "off",
            min = "off",
            max = "65535",
            doc =
                "Port for /metrics with ZooKeeper's names. It follows admin.tls and needs the role"
                    + " viewer, unless insecure = yes.")
        int metricsPort,
    @Setting(
            name = "zookeeper.read.only",
            value = "off",
            doc =
                "Lets clients with canBeReadOnly read possibly stale data while there is no"
                    + " quorum.")
        boolean readOnlyMode,
    @Setting(
            name = "zookeeper.enforce.quota",
            value = "on",
            doc = "Refuses writes that exceed a hard quota. If off, they only cause a warning.")
        boolean enforcesQuotas,
    @Setting(
            name = "zookeeper.client.addresses",
            doc =
                "Client addresses for /zookeeper/config, where Curator reads them. List all servers"
                    + " or none, identically on each server.")
        List<PeerAddress> clientAddresses,
    @Setting(
            name = "zookeeper.reconfig",
            value = "off",
            doc =
                "Lets clients that may write /zookeeper/config use reconfig. Removed servers then"
                    + " keep running.")
        boolean allowsReconfig,
    @Setting(
            name = "zookeeper.skip.acl",
            value = "off",
            doc = "Lets any ZooKeeper client read, change and delete all data, like skipACL=yes.")
        boolean skipsAcl,
    @Setting(
            name = "zookeeper.sasl.jaas",
            doc =
                "JAAS file for SASL: Kerberos with a Krb5LoginModule, otherwise DIGEST-MD5. Changes"
                    + " take effect within seconds.")
        @Nullable Path jaas,
    @Setting(name = "zookeeper.sasl.section", value = "Server", doc = "Section of the JAAS file.")
        String jaasSection,
    @Setting(
            name = "zookeeper.sasl.super.password",
            min = "1",
            doc = "Password of the DIGEST-MD5 user super, who matches every sasl entry of an ACL.")
        @Nullable Secret saslSuperPassword,
    @Setting(
            name = "zookeeper.sasl.allow.failed",
            value = "off",
            doc = "Lets a client continue anonymously after a failed SASL login.")
        boolean allowsFailedSasl,
    @Setting(
            name = "zookeeper.kerberos.remove.host",
            value = "off",
            doc = "Omits the host from principals of this server's realm.")
        boolean removesKerberosHost,
    @Setting(
            name = "zookeeper.kerberos.remove.realm",
            value = "off",
            doc = "Omits this server's realm from principals.")
        boolean removesKerberosRealm) {}
