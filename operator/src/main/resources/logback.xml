<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} %msg%n%ex{short}</pattern>
    </encoder>
  </appender>
  <logger name="io.surestate" level="INFO" />
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="console" />
  </root>
</configuration>
