# Build the image in the directory of a distribution: docker build -t quorate .
# The build needs no network beyond these two images. See docs/operations/containers.md.
ARG JDK=eclipse-temurin:25-jdk
ARG BASE=debian:12-slim

FROM ${JDK} AS build
# Kerberos needs both jdk.security modules. jdk.jcmd has jcmd and jstack.
RUN jlink --output /root/opt/java --strip-java-debug-attributes --no-man-pages --no-header-files --add-modules \
      java.sql,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.security.auth,jdk.security.jgss,jdk.unsupported
COPY LICENSE NOTICE /root/opt/quorate/
COPY bin/quorate bin/archive-classes /root/opt/quorate/bin/
COPY conf /root/opt/quorate/conf
COPY lib /root/opt/quorate/lib
# The libraries would unpack their native code to /tmp, which can be read-only or forbid execution.
WORKDIR /native
RUN case $(uname -m) in aarch64) netty=aarch_64 jline=arm64 ;; *) netty=x86_64 jline=x86_64 ;; esac \
 && jar xf /root/opt/quorate/lib/netty-transport-native-epoll-*-linux-$netty.jar \
 && jar xf /root/opt/quorate/lib/netty-tcnative-boringssl-static-*-linux-$netty.jar \
 && jar xf /root/opt/quorate/lib/jline-native-*.jar \
 && install -D -m 644 -t /root/opt/native META-INF/native/*.so org/jline/nativ/Linux/$jline/*.so

FROM ${BASE}
LABEL org.opencontainers.image.title="Quorate" \
      org.opencontainers.image.description="A coordination service that speaks the protocol of ZooKeeper" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /root/opt /opt
COPY image/zkServer.sh image/nc /usr/local/bin/
COPY image/docker-entrypoint.sh /
# The user has the id of ZooKeeper's image. Group 0 lets OpenShift choose any other id.
# A new volume gets the mode of its directory, and a server refuses a volume that it cannot read.
RUN echo 'quorate:x:1000:0::/data:/usr/sbin/nologin' >>/etc/passwd \
 && install -d -o 1000 -g 0 -m 775 /conf /data /datalog /logs /bitnami/zookeeper /bitnami/zookeeper/data \
      /var/lib/zookeeper/data /var/lib/zookeeper/log /zookeeper/data /zookeeper/txns /opt/zookeeper-3.4.13/data
ENV JAVA_HOME=/opt/java \
    PATH=/opt/quorate/bin:/opt/java/bin:/usr/local/bin:/usr/bin:/bin \
    LD_LIBRARY_PATH=/opt/native \
    LANG=C.UTF-8 \
    QUORATE_ADMIN_READY_FILE=/dev/shm/quorate.ready
RUN archive-classes
USER 1000:0
WORKDIR /data
# Compose passes an anonymous volume on to a new container only if its image declares the path.
# These are the paths of the official image, and of those of Confluent, Debezium and wurstmeister.
# Bitnami's image declares none, and a volume at its path would hide one at /bitnami.
VOLUME ["/data", "/datalog", "/var/lib/zookeeper/data", "/var/lib/zookeeper/log", \
        "/zookeeper/data", "/zookeeper/txns", "/opt/zookeeper-3.4.13/data"]
EXPOSE 2181 2888 8080 9181
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s CMD ["zkServer.sh", "status"]
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["quorate", "server", "--container"]
