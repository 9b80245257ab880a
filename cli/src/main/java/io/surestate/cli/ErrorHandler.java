package io.surestate.cli;

import io.surestate.api.ErrorCodes;
import io.surestate.api.Names;
import io.surestate.api.Tokens;
import io.surestate.api.v1.ErrorCode;
import io.surestate.client.SurestateException;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.OutputClosedException;
import io.surestate.manifest.NearestKey;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.slurm.commands.SlurmWording;
import io.surestate.tls.TlsException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns whatever a command threw into lines on standard error and an exit code. */
final class ErrorHandler implements IExecutionExceptionHandler, IParameterExceptionHandler {
    private final PrintStream err;
    private final Optional<SlurmWording> slurmCommand;
    private final Supplier<Optional<String>> loginFailure;

    /**
     * Creates the handler.
     *
     * @param slurmCommand is present if errors are to begin as Slurm's do
     * @param loginFailure why the command has no identity
     */
    ErrorHandler(PrintStream err, Optional<SlurmWording> slurmCommand, Supplier<Optional<String>> loginFailure) {
        this.slurmCommand = slurmCommand;
        this.loginFailure = loginFailure;
        this.err = err;
    }

    /** Runs a command without picocli. */
    int run(IntSupplier command) {
        try {
            return command.getAsInt();
        } catch (RuntimeException failure) {
            return report(failure);
        }
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
        return report(failure);
    }

    private int report(Exception failure) {
        if (failure instanceof SurestateException refused) {
            return refused(refused);
        }
        if (failure instanceof CliException error) {
            String message = String.valueOf(error.getMessage());
            Optional<String> unknownJob = slurmCommand.flatMap(wording -> wording.unknownJob(message));
            if (unknownJob.isPresent()) {
                err.println(unknownJob.get());
                return error.exitCode();
            }
            if (message.startsWith("UNAVAILABLE: ")) {
                announceOutage(false);
            }
            boolean phrased = slurmCommand.isPresent() && !error.slurmPhrase().isEmpty();
            printError((phrased ? error.slurmPhrase() + ": " : "") + error.getMessage());
            return error.exitCode();
        }
        if (failure instanceof OutputClosedException) {
            return ExitCode.OUTPUT_CLOSED;
        }
        if (failure instanceof ManifestException manifest) {
            printError("INVALID_ARGUMENT: " + manifest.getMessage());
            return ExitCode.REFUSED;
        }
        if (failure instanceof HardwareException hardware) {
            printError("INVALID_ARGUMENT: " + hardware.getMessage());
            return ExitCode.REFUSED;
        }
        if (failure instanceof ConfigException || failure instanceof TlsException) {
            printError("USAGE: " + failure.getMessage());
            return ExitCode.USAGE;
        }
        failure.printStackTrace(err);
        return ExitCode.REFUSED;
    }

    private void announceOutage(boolean outcomeUnknown) {
        slurmCommand.ifPresent(wording -> err.println(wording.unavailable(outcomeUnknown)));
    }

    private int refused(SurestateException refused) {
        int exitCode = exitCode(refused);
        Optional<String> rule = slurmCommand.flatMap(
                wording -> wording.brokenRule(refused.detail().getMessage()));
        boolean noLogin = refused.code() == ErrorCode.ERROR_CODE_UNAUTHENTICATED
                && loginFailure.get().isPresent();
        if (rule.isEmpty() && (exitCode != ExitCode.REFUSED || noLogin)) {
            announceOutage(refused.outcomeUnknown());
        }
        printError(rule.orElse("") + ErrorCodes.shortName(refused.code()) + ": "
                + Names.printable(refused.detail().getMessage()));
        if (refused.outcomeUnknown()) {
            err.println("The request may or may not have taken effect. Check its outcome: ssctl request get "
                    + refused.requestId());
            err.println("The same command with --request-id " + refused.requestId()
                    + " is a safe retry and also returns the outcome.");
            return exitCode;
        }
        if (refused.code() == ErrorCode.ERROR_CODE_UNAUTHENTICATED
                || refused.code() == ErrorCode.ERROR_CODE_UNAVAILABLE) {
            loginFailure.get().ifPresent(why -> printError("no identity, because " + why));
        }
        // A server that calls an outage final, or blames a node, has named another cause than the servers.
        if (refused.code() != ErrorCode.ERROR_CODE_UNAVAILABLE
                || (refused.detail().getRetryable()
                        && !refused.detail().getMessage().startsWith("node: "))) {
            advice(refused.code());
        }
        return exitCode;
    }

    private static int exitCode(SurestateException refused) {
        if (refused.outcomeUnknown()) {
            return ExitCode.OUTCOME_UNKNOWN;
        }
        return switch (refused.category()) {
            case ERROR_CATEGORY_UNAVAILABLE -> ExitCode.UNAVAILABLE;
            case ERROR_CATEGORY_EXHAUSTED ->
                ErrorCodes.retryable(refused.code()) ? ExitCode.UNAVAILABLE : ExitCode.REFUSED;
            default -> ExitCode.REFUSED;
        };
    }

    private void advice(ErrorCode code) {
        switch (code) {
            case ERROR_CODE_UNAVAILABLE, ERROR_CODE_NOT_LEADER, ERROR_CODE_DEADLINE_EXCEEDED ->
                err.println(
                        "Check that a majority of servers is running and that --server, SSCTL_SERVER or the configuration file lists them. "
                                + "'ssctl dev' starts a local cluster.");
            case ERROR_CODE_ALREADY_EXISTS ->
                err.println("Choose another name. For a job, ssctl job get NAME shows who has this one.");
            case ERROR_CODE_HISTORY_CHANGED ->
                err.println("The cluster was restored from a backup: read its state again, and use its new revisions.");
            case ERROR_CODE_COMPACTED -> err.println("That revision has been compacted; use --list, or omit --from.");
            case ERROR_CODE_REQUEST_ID_REUSED ->
                err.println("This request id belongs to a different request; omit --request-id to generate one.");
            case ERROR_CODE_RESOURCE_EXHAUSTED -> err.println("The servers have reached a limit; try again later.");
            default -> {}
        }
    }

    @Override
    public int handleParseException(ParameterException mistake, String[] args) {
        String message = String.valueOf(mistake.getMessage());
        int end = message.indexOf('\n');
        Optional<String> noCommand = noCommand(mistake);
        printError("USAGE: " + noCommand.orElse(end < 0 ? message : message.substring(0, end)));
        if (noCommand.isEmpty() && mistake instanceof UnmatchedArgumentException unmatched) {
            List<String> suggestions = unmatched.getSuggestions();
            if (!suggestions.isEmpty()) {
                err.println("Did you mean: " + String.join(", or ", suggestions) + "?");
            }
        }
        err.println("Try: " + mistake.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return ExitCode.USAGE;
    }

    /** Describes the error if it is an unknown subcommand. */
    private static Optional<String> noCommand(ParameterException mistake) {
        return mistake instanceof UnmatchedArgumentException unmatched
                        && mistake.getCommandLine().getCommand() instanceof ParentCommand commands
                ? unmatched.getUnmatched().stream()
                        .findFirst()
                        .filter(word -> !word.startsWith("-"))
                        .map(word -> word + ": no such command ("
                                + NearestKey.of(word, commands.names())
                                        .map(nearest -> "did you mean " + nearest + "?")
                                        .orElse("expected: " + String.join(", ", commands.names()))
                                + ")")
                : Optional.empty();
    }

    /** A command's own message may have several lines. */
    private void printError(String message) {
        err.print(slurmCommand.map(SlurmWording::prefix).orElse("ssctl: ") + Tokens.redact(message) + "\n");
    }
}
