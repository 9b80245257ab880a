package io.surestate.cli.upgrade;

import io.surestate.api.Names;
import io.surestate.api.v1.BackupInfo;
import io.surestate.cli.cluster.BackupDownload;
import io.surestate.cli.local.Installation;
import io.surestate.cli.local.ShutdownHook;
import io.surestate.cli.local.TrialServer;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Tries a version on a copy of the live data ({@code ssctl upgrade check}). */
@Command(
        description = "Try a new version of the server on a copy of the live data.",
        footer = {
            "",
            "It takes a backup, which needs the role admin, and starts a private server on it on this host. The cluster is",
            "not changed. Set SURESTATED_HEAP as on the servers. It exits with 1 if a step fails.",
            "",
            "Examples:",
            "  ssctl upgrade check --with /opt/surestate-new",
            "  ssctl upgrade check --backup cluster.backup --server-config /etc/surestate/surestated.yaml"
        })
public final class UpgradeCheck implements Callable<Integer> {
    @Option(
            names = "--with",
            paramLabel = "DIR",
            description = "The new version: a directory with bin/surestated. Default: the installation of this ssctl.")
    private Optional<Path> with = Optional.empty();

    @Option(names = "--backup", paramLabel = "FILE", description = "Use this backup, and do not contact the cluster.")
    private Optional<Path> backup = Optional.empty();

    @Option(
            names = "--server-config",
            paramLabel = "FILE",
            description = "Also check that the new version accepts this surestated.yaml.")
    private Optional<Path> serverConfig = Optional.empty();

    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description =
                    "Where the copy is kept meanwhile; it needs three times the size of a backup. Default: the temporary directory.")
    private Optional<Path> workDirectory = Optional.empty();

    private final CliContext context;
    private final Connection connection;

    public UpgradeCheck(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        Installation installation = Installation.ofServer(
                "--with", with.orElseGet(() -> Path.of(context.environment().getOrDefault("SURESTATE_HOME", ""))));
        backup.filter(file -> !Files.isRegularFile(file)).ifPresent(file -> {
            throw CliException.usage(Names.message("--backup", file.toString(), "a file from ssctl backup"));
        });
        Path parent = workDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
        if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
            throw CliException.usage(Names.message("--work-dir", parent.toString(), "a writable directory"));
        }
        try {
            Path directory =
                    Files.createTempDirectory(parent, "surestate-upgrade-check").toAbsolutePath();
            TrialServer server = new TrialServer(installation, directory, context.time());
            ShutdownHook cleanup = new ShutdownHook(server::close);
            cleanup.onSignal(ExitCode.REFUSED, () -> {});
            try {
                check(server, directory);
            } finally {
                cleanup.run();
            }
            return ExitCode.DONE;
        } catch (IOException failed) {
            throw CliException.refused("the copy was not written to " + parent + ": " + failed.getMessage());
        }
    }

    private void check(TrialServer server, Path directory) throws IOException {
        Trial trial = new Trial(context, connection, server);
        trial.step(
                "version",
                () -> Optional.of(server.run("--version"))
                        .filter(version -> version.contains("surestated "))
                        .orElseThrow(() -> CliException.refused(
                                "bin/surestated names no version (expected: the server of Surestate)")));
        serverConfig.ifPresent(file -> trial.step("configuration", () -> {
            server.run("--config", file.toAbsolutePath().toString(), "--print-config");
            return file + " is accepted";
        }));
        // This is no failure, because the file may be that of another host, and its key closed to this account.
        serverConfig
                .flatMap(ConfiguredCertificates::problem)
                .ifPresent(problem -> context.err()
                        .println("Warning: a server would not start here with the configured certificate and key: "
                                + problem));
        trial.run(
                backup.isPresent() ? backup.get().toAbsolutePath() : download(trial, directory.resolve("live.backup")));
        context.out().println("The new version works with this data. Next: docs/operate/upgrade.md");
    }

    private Path download(Trial trial, Path file) throws IOException {
        try (Session live = connection.open()) {
            BackupInfo info = new BackupDownload(live, false).saveAs(file);
            trial.step(
                    "backup",
                    () -> "cluster " + info.getClusterId() + " at revision " + info.getRevision() + ", from version "
                            + info.getVersion());
            return file;
        }
    }
}
