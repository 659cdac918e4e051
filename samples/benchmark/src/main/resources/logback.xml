<configuration>
  <!-- Samples speak on standard output; what goes wrong in the libraries goes to standard error. -->
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{ISO8601} %-5level [%thread] %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${log.level:-WARN}">
    <appender-ref ref="ERR"/>
  </root>
</configuration>
