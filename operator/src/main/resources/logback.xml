<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.surestate.daemon.LogLayout">
        <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{0} %msg%n%ex{short}</pattern>
      </layout>
    </encoder>
  </appender>
  <logger name="io.surestate" level="INFO" />
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="console" />
  </root>
</configuration>
