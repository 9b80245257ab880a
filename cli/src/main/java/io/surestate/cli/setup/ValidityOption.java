package io.surestate.cli.setup;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --valid-for} option. */
final class ValidityOption {
    @Option(
            names = "--valid-for",
            paramLabel = "DURATION",
            description =
                    "Lifetime of the certificates, such as 90d. Default: 1095d for hosts, 365d for clients, unchanged on renewal.")
    private String validFor = "";

    Optional<Duration> length() {
        if (validFor.isEmpty()) {
            return Optional.empty();
        }
        Duration length = Durations.of("--valid-for", validFor);
        if (length.toSeconds() < 1) {
            throw CliException.usage(Names.message("--valid-for", validFor, "1s or more"));
        }
        return Optional.of(length);
    }
}
