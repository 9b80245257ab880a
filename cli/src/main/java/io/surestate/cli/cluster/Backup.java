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
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
            "  ssctl backup - | gpg --encrypt -r ops >cluster.backup.gpg",
            "  ssctl backup --stale --server server-3:7300 last.backup"
        })
public final class Backup extends ClusterCommand {
    private static final int S_IFMT = 0xF000;
    private static final int S_IFIFO = 0x1000;

    @Parameters(paramLabel = "FILE", description = "Output file or pipe; - is standard output.")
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
            BackupDownload download = new BackupDownload(session, stale);
            if (file.toString().equals("-") || isPipe()) {
                // The pipe may be standard output under another name.
                context.err().println(saved(stream(download)));
                return ExitCode.DONE;
            }
            BackupInfo info = download.saveAs(target());
            String summary = saved(info) + " to " + file + " (" + Sizes.about(Files.size(file)) + ")\n";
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

    private static String saved(BackupInfo info) {
        return "Saved cluster " + info.getClusterId() + " at revision " + info.getRevision();
    }

    private boolean isPipe() throws IOException {
        return Files.exists(file) && ((int) Files.getAttribute(file, "unix:mode") & S_IFMT) == S_IFIFO;
    }

    private BackupInfo stream(BackupDownload download) throws IOException {
        if (!file.toString().equals("-")) {
            try (OutputStream pipe = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
                return download.writeTo(pipe);
            }
        }
        if (context.interactive()) {
            throw CliException.usage("FILE: - on a terminal (expected: a pipe or a redirection)");
        }
        BackupInfo info = download.writeTo(context.out());
        if (context.out().checkError()) {
            throw new IOException("standard output is closed or full");
        }
        return info;
    }

    /** A symbolic link is followed; a device is never replaced. */
    private Path target() throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw CliException.usage(Names.message("FILE", file.toString(), "the name of a regular file or a pipe"));
        }
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path directory = target.resolveSibling(".");
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw CliException.usage(Names.message("FILE", file.toString(), "in an existing, writable directory"));
        }
        return target;
    }
}
