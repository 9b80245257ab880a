package io.surestate.cli.doctor;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks a cluster ({@code ssctl doctor}). */
@Command(
        description =
                "Check the cluster's quorum, versions, clocks, certificates, disks, backups, scheduler and the nodes that jobs fail on, and say what to do.",
        footer = {
            "",
            "It needs the role operator or admin, and works without a quorum. It exits with 1 if it finds an ERROR.",
            "",
            "Examples:",
            "  ssctl doctor",
            "  ssctl doctor --bundle support.zip"
        })
public final class Doctor extends ClusterCommand {
    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description =
                    "Also write a new zip file with the servers' recent logs, threads, configuration and metrics, and this host's journal. Credentials are removed, and jobs are left out.")
    private Optional<Path> bundle = Optional.empty();

    @Mixin
    private final OutputOption output = new OutputOption();

    public Doctor(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        bundle.ifPresent(file -> Bundle.requireWritable(context.caller(), file));
        Observations seen = Observations.read(session, context.time());
        List<Finding> findings = Stream.of(
                        ClusterChecks.of(seen),
                        ServerChecks.of(seen),
                        SchedulerChecks.of(seen),
                        FailureChecks.of(session, seen))
                .flatMap(List::stream)
                .toList();
        String text = findings.stream().map(Finding::text).collect(Collectors.joining());
        printer(output)
                .many("findings", findings.stream().map(Finding::resource).toList(), () -> text);
        bundle.ifPresent(file -> writeBundle(file, session, seen, text));
        return findings.stream().anyMatch(finding -> finding.level() == Finding.Level.ERROR)
                ? ExitCode.REFUSED
                : ExitCode.DONE;
    }

    private void writeBundle(Path file, Session session, Observations seen, String findings) {
        Bundle files = new Bundle();
        files.add("doctor.txt", findings);
        files.addCluster(session, seen);
        files.addJournal();
        try {
            files.write(file);
        } catch (IOException failed) {
            throw CliException.refused(file + ": not written: " + failed.getMessage());
        }
        context.err().println("Wrote " + file + ". It names hosts, users and tenants; read it before you pass it on.");
    }
}
