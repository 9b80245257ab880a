<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.surestate.daemon.LogLayout">
        <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n</pattern>
      </layout>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="OUT" />
  </root>
</configuration>
