package io.surestate.cli.cluster;

import io.surestate.api.Names;
import io.surestate.api.v1.BackupInfo;
import io.surestate.api.v1.ErrorCode;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Saves the cluster's state and history to a file ({@code ssctl backup}). */
@Command(
        description = "Save the cluster's state and history to a file.",
        footer = {
            "",
            "Any server of a running cluster can serve it. FILE is replaced only by a complete backup. It contains the",
            "commands and environments of all jobs, so only you can read it. To restore it: surestated restore --help",
            "",
            "Examples:",
            "  ssctl backup cluster.backup",
            "  ssctl backup --stale --server server-3:7300 last.backup"
        })
public final class Backup extends ClusterCommand {

    @Parameters(paramLabel = "FILE", description = "Output file.")
    private Path file = Path.of("");

    @Option(
            names = "--stale",
            description = "Save the contacted server's state even without a quorum; the latest changes may be missing.")
    private boolean stale;

    @Mixin
    private final OutputOption output = new OutputOption();

    public Backup(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        try {
            BackupInfo info = new BackupDownload(session, stale).saveAs(target());
            String summary = "Saved cluster " + info.getClusterId() + " at revision " + info.getRevision() + " to "
                    + file + " (" + Sizes.about(Files.size(file)) + ")\n";
            printer(output).one(Resource.of(file.toString(), info), () -> summary);
            return ExitCode.DONE;
        } catch (SurestateException refused) {
            if (!stale && refused.code() == ErrorCode.ERROR_CODE_UNAVAILABLE) {
                throw new CliException(
                        ExitCode.UNAVAILABLE,
                        refused.getMessage()
                                + "\nIf the quorum is lost, save a surviving server before you restart it: ssctl backup --stale --server HOST:PORT FILE");
            }
            throw refused;
        } catch (IOException failed) {
            throw CliException.refused(file + ": not written: " + failed.getMessage());
        }
    }

    /** A symbolic link is followed; a device or pipe is never replaced. */
    private Path target() throws IOException {
        if (file.toString().equals("-") || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw CliException.usage(Names.message("FILE", file.toString(), "the name of a regular file"));
        }
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path directory = target.resolveSibling(".");
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw CliException.usage(Names.message("FILE", file.toString(), "in an existing, writable directory"));
        }
        return target;
    }
}
