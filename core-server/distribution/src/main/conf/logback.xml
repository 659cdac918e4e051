<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of the server and the tools. All goes to standard error: standard output is for answers. -->
<configuration scan="false">
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level [%thread] %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>

  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="net.logstash.logback.encoder.LogstashEncoder">
      <timeZone>UTC</timeZone>
    </encoder>
  </appender>

  <logger name="io.quorate" level="${QUORATE_LOG:-INFO}"/>
  <!-- It warns in a container without a network card. Netty needs the address only to name channels. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="${QUORATE_LOG_FORMAT:-text}"/>
  </root>
</configuration>
