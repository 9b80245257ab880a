package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SetQueueSettingsRequest;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Times;
import io.surestate.command.input.Truth;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows or changes the queue settings ({@code ssctl cluster queue}). */
@Command(
        description =
                "Show or set the starvation limit of the queue, the wait for one domain, the minimum run time and the settings of fair share.",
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

    @Option(
            names = "--domain-wait",
            paramLabel = "DURATION",
            description =
                    "How long a gang waits for one domain if neither it nor its classes say; 0s to 365d. A new cluster has 0s.")
    private Optional<String> domainWait = Optional.empty();

    @Option(
            names = "--max-domain-wait",
            paramLabel = "DURATION",
            description = "Upper limit of domainWait for every job and class; 0s to 365d. A new cluster has 365d.")
    private Optional<String> maxDomainWait = Optional.empty();

    @Option(
            names = "--min-run-time",
            paramLabel = "DURATION",
            description =
                    "A job is not preempted until it has run this long, unless its classes say otherwise; 0s to 365d. A new cluster has 0s.")
    private Optional<String> minRunTime = Optional.empty();

    @Option(
            names = "--user-fair-share",
            arity = "1",
            converter = Truth.Converter.class,
            paramLabel = "true|false",
            description = "Whether the users of a tenant take turns by their usage. A new cluster has false.")
    private Optional<Truth> userFairShare = Optional.empty();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public QueueSettingsCommand(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {

        if (Stream.of(starvationLimit, halfLife, domainWait, maxDomainWait, minRunTime, userFairShare)
                .anyMatch(Optional::isPresent)) {
            QueueSettings.Builder changed = QueueSettings.newBuilder();
            starvationLimit.ifPresent(text -> changed.setStarvationLimitMillis(millis("--starvation-limit", text)));
            userFairShare.map(Truth.TRUE::equals).ifPresent(changed::setUserFairShare);
            domainWait.ifPresent(text -> changed.setDomainWaitMillis(Times.domainWaitMillis("--domain-wait", text)));
            maxDomainWait.ifPresent(
                    text -> changed.setMaxDomainWaitMillis(Times.domainWaitMillis("--max-domain-wait", text)));
            minRunTime.ifPresent(text -> changed.setMinRunMillis(Times.minRunMillis("--min-run-time", text)));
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
                                .pair(
                                        "Domain wait:",
                                        settings.getDomainWaitMillis() == 0
                                                ? ""
                                                : Ages.length(settings.getDomainWaitMillis()))
                                .pair(
                                        "Longest domain wait:",
                                        settings.hasMaxDomainWaitMillis()
                                                ? Quantity.formatDuration(settings.getMaxDomainWaitMillis())
                                                : "")
                                .pair(
                                        "Minimum run time:",
                                        settings.getMinRunMillis() == 0
                                                ? ""
                                                : Quantity.formatDuration(settings.getMinRunMillis()))
                                .pair("Fair share of users:", settings.getUserFairShare() ? "on" : "")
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
