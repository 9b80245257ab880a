package io.surestate.api;

import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Termination;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the reasons in stored records that have no end code. Nothing else may decide by
 * such a text. The state machine uses this, so a change needs a feature level.
 */
final class LegacyEndReasons {
    private static final List<String> NOT_STARTED = List.of("cannot be started", "start: not prepared");
    private static final Pattern OUT_OF_MEMORY = Pattern.compile("out of memory|it needed more memory");
    private static final Pattern EXIT =
            Pattern.compile("(?:init container \\S+ )?(?:exit code ([0-9]{1,3})|(?:killed by )?signal ([0-9]{1,3}))");
    private static final Pattern ATTEMPT = Pattern.compile("task \\S+ (failed|lost|did not start): ");

    private LegacyEndReasons() {}

    /** Classifies a failed task. */
    static EndCode ofTask(String reason, int exitCode, int signal) {
        if (NOT_STARTED.stream().anyMatch(reason::startsWith)) {
            return EndCode.END_CODE_LAUNCH_FAILED;
        }
        if (reason.startsWith("its launcher was killed")) {
            return EndCode.END_CODE_EXIT_UNKNOWN;
        }
        if (signal != 0 && OUT_OF_MEMORY.matcher(reason).find()) {
            return EndCode.END_CODE_OUT_OF_MEMORY;
        }
        return reason.startsWith("init container ")
                ? EndCode.END_CODE_INIT_CONTAINER_FAILED
                : Terminations.ofExit(exitCode, signal);
    }

    /** Classifies a failed task of which only the reason is known. */
    static Termination ofTask(String reason) {
        Termination.Builder end = Termination.newBuilder();
        Matcher exit = EXIT.matcher(reason);
        if (exit.lookingAt()) {
            end.setExitCode(exit.start(1) < 0 ? 0 : Integer.parseInt(exit.group(1)))
                    .setSignal(exit.start(2) < 0 ? 0 : Integer.parseInt(exit.group(2)));
        }
        return end.setCode(ofTask(reason, end.getExitCode(), end.getSignal())).build();
    }

    /** Classifies a job that one of its tasks has failed. */
    static Termination ofJob(String reason) {
        Matcher attempt = ATTEMPT.matcher(reason);
        if (!attempt.lookingAt()) {
            return Termination.getDefaultInstance();
        }
        return switch (attempt.group(1)) {
            case "failed" -> ofTask(reason.substring(attempt.end()));
            case "lost" -> Terminations.of(EndCode.END_CODE_NODE_FAILED);
            default -> Terminations.of(EndCode.END_CODE_PROLOG_FAILED);
        };
    }
}
