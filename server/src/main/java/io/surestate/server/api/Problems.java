package io.surestate.server.api;

import com.google.protobuf.Message;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.resource.InvalidResourceException;
import io.surestate.statemachine.resource.ResourceKind;
import java.util.Optional;

/** Request validation helpers; the first failing check refuses the request. */
public final class Problems {
    private Problems() {}

    public static void require(Optional<String> problem) {
        problem.ifPresent(message -> {
            throw invalid(message);
        });
    }

    public static void range(String field, long value, long min, long max) {
        require(Ranges.problem(field, value, min, max));
    }

    /** As {@link #range}, for milliseconds whose bounds are shown in larger units. */
    public static void duration(String field, long millis, long min, long max) {
        require(Ranges.durationProblem(field, millis, min, max));
    }

    public static void length(String field, String value, int max) {
        if (value.length() > max) {
            throw invalid(field + ": " + value.length() + " characters (expected: at most " + max + ")");
        }
    }

    public static void noNul(String field, String value) {
        if (value.indexOf('\0') >= 0) {
            throw invalid(Names.message(field, value, "no NUL character"));
        }
    }

    /** Validates and normalizes an object of a resource kind. */
    public static <T extends Message> T admit(ResourceKind<T> kind, T object) {
        try {
            return kind.admit(object);
        } catch (InvalidResourceException refused) {
            throw invalid(String.valueOf(refused.getMessage()));
        }
    }

    public static Refused invalid(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message);
    }

    public static Refused unsupported(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_UNSUPPORTED, message);
    }

    /** Keeps a command out of the log while an older server might apply it differently. */
    public static Optional<Refused> belowLevel(StateView view, int level) {
        if (!view.state().initialised()) {
            return Optional.of(Refused.notInitialised());
        }
        ClusterMeta meta = view.state().meta();
        return meta.getFeatureLevel() >= level
                ? Optional.empty()
                : Optional.of(Refused.of(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        Outcomes.needsLevel(meta, level).getRejected().getMessage()));
    }
}
