package io.surestate.cli.setup;

import io.surestate.command.CliContext;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --dir} option. */
final class DirectoryOption {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory with the certificate authority and the hosts' directories. Default: surestate-cluster.")
    private Path path = Path.of("surestate-cluster");

    Path path() {
        return path;
    }

    ClusterDirectory open(CliContext context) {
        return ClusterDirectory.open(path, context.time());
    }
}
