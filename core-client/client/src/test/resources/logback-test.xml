<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of the tests of every module: to standard error, as in production, and quiet, unless -Dquorate.test.jvmArgs=-Dquorate.log=DEBUG. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.quorate" level="${quorate.log:-WARN}"/>
  <!-- A real server that runs beside ours tells of each wrong request. -->
  <logger name="org.apache.zookeeper" level="OFF"/>
  <!-- Kafka's client logs an error when the broker refuses an earlier lock owner. -->
  <logger name="org.apache.kafka" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
