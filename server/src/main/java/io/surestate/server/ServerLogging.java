package io.surestate.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.surestate.daemon.LogLayout;
import java.util.List;

/** Configures logging unless {@code -Dlogback.configurationFile} names a file. In code, because parsing XML slows each start. */
public final class ServerLogging extends ContextAwareBase implements Configurator {
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %logger{20} %msg%n";

    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(standardOutput(logs));
        List.of("org.apache.ratis", "io.grpc", "io.netty", "org.eclipse.jetty")
                .forEach(library -> logs.getLogger(library).setLevel(Level.WARN));
        // Status and metrics show a peer that is down, without a line for each attempt to reach it.
        logs.getLogger("org.apache.ratis.grpc").setLevel(Level.ERROR);
        // Clients may disconnect at any time.
        logs.getLogger("io.grpc.netty.NettyServerHandler").setLevel(Level.ERROR);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static ConsoleAppender<ILoggingEvent> standardOutput(LoggerContext logs) {
        LogLayout layout = new LogLayout();
        layout.setContext(logs);
        layout.setPattern(PATTERN);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(logs);
        encoder.setLayout(layout);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(logs);
        appender.setName("STDOUT");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
