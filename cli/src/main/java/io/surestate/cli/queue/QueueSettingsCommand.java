package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SetQueueSettingsRequest;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.ClusterCommand;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Durations;
import io.surestate.cli.input.RequestIdOption;
import io.surestate.cli.output.Ages;
import io.surestate.cli.output.OutputOption;
import io.surestate.cli.output.Resource;
import io.surestate.cli.output.Table;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows or changes the queue settings ({@code ssctl cluster queue}). */
@Command(
        description = "Show or set the starvation limit of the queue and the half-life of fair share.",
        footer = {"", "Example:", "  ssctl cluster queue --starvation-limit 12h --half-life 7d"})
public final class QueueSettingsCommand extends ClusterCommand {
    @Option(
            names = "--starvation-limit",
            paramLabel = "DURATION",
            description =
                    "A job that has waited this long goes before others of its priority; 1s to 365d. A new cluster has 36h.")
    private Optional<String> starvationLimit = Optional.empty();

    @Option(
            names = "--half-life",
            paramLabel = "DURATION",
            description = "Past usage counts half after this time; 1s to 365d. A new cluster has 24h.")
    private Optional<String> halfLife = Optional.empty();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public QueueSettingsCommand(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (starvationLimit.isPresent() || halfLife.isPresent()) {
            QueueSettings.Builder changed = QueueSettings.newBuilder();
            starvationLimit.ifPresent(text -> changed.setStarvationLimitMillis(millis("--starvation-limit", text)));
            halfLife.ifPresent(text -> changed.setHalfLifeMillis(millis("--half-life", text)));
            session.call(
                    SchedulingGrpc.getSetQueueSettingsMethod(),
                    SetQueueSettingsRequest.newBuilder()
                            .setHeader(session.header(mutation.requestId()))
                            .setSettings(changed)
                            .build());
        }
        QueueSettings settings = session.call(SchedulingGrpc.getGetQueueMethod(), GetQueueRequest.getDefaultInstance())
                .getSettings();
        printer(output)
                .one(
                        Resource.of("queue", settings),
                        () -> new Table()
                                .row("Starvation limit:", Ages.length(settings.getStarvationLimitMillis()))
                                .row("Half-life:", Ages.length(settings.getHalfLifeMillis()))
                                .toString());
        return ExitCode.DONE;
    }

    private static long millis(String option, String text) {
        long millis = Durations.of(option, text).toMillis();
        if (millis == 0) {
            throw CliException.usage(Names.message(option, text, "1s to 365d"));
        }
        return millis;
    }
}
