package io.surestate.server.api.request;

import io.surestate.api.Roles;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.Envelope;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.HeapSize;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Every server keeps the live state in its heap: refuses the requests that would grow it beyond its share. Thread-safe. */
public final class StateMemoryLimit {
    /** Plans and resizes may exceed the limit by this part of it, so that jobs that were accepted can still run and end. */
    private static final int HEADROOM_DIVISOR = 8;

    /** Of the limit, for one spec: every reader of history parses a copy. */
    private static final int JOB_DIVISOR = 32;

    private final long bytesMax;

    /** Growth by the commands that were admitted and are not applied yet. */
    private long reservedBytes;

    /** @param bytesMax of {@link ClusterState#heapBytes} */
    public StateMemoryLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Not retryable: jobs may take days to end. */
    public Optional<Refused> refusal(ClusterState state, Envelope command) {
        long spec = command.hasSubmitJob() ? HeapSize.of(command.getSubmitJob().getJob()) : 0;
        if (spec > bytesMax / JOB_DIVISOR) {
            return Optional.of(
                    Refused.of(
                            ErrorCode.ERROR_CODE_TOO_LARGE,
                            "job: " + size(spec) + " in memory (expected: at most " + size(bytesMax / JOB_DIVISOR)
                                    + "; fewer or shorter arguments and variables, or a larger SURESTATED_HEAP on all servers)"));
        }
        long growth = growth(command);
        if (growth == 0 || state.heapBytes() + growth <= limit(command)) {
            return overShare(state, command, growth);
        }
        String message = "server memory: " + size(state.heapBytes()) + " in use, " + size(state.outcomeHeapBytes())
                + " of it for outcomes of recent requests, and this request needs " + size(growth)
                + " (expected: at most "
                + size(limit(command))
                + "; wait for jobs to end and outcomes to expire, or raise SURESTATED_HEAP on all servers)";
        return Optional.of(new Refused(Refused.detail(ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED, message)
                .setRetryable(false)
                .build()));
    }

    /**
     * A principal's outcomes may take as much as is still free, so one that never acknowledges leaves half for the others.
     * It can go on cancelling and releasing for longer.
     */
    private Optional<Refused> overShare(ClusterState state, Envelope command, long growth) {
        if (command.getPrincipal().equals(Roles.ANONYMOUS) || command.hasRevokeToken()) {
            return Optional.empty();
        }
        long own = state.outcomeBytesOfOwner(Caller.of(command).request(""));
        long share = growth == 0 ? bytesMax / 2 + bytesMax / HEADROOM_DIVISOR : limit(command) - state.heapBytes();
        if (own <= share) {
            return Optional.empty();
        }
        String message =
                "outcomes of " + command.getPrincipal() + ": " + size(own) + " of server memory (expected: at most "
                        + size(share) + "; acknowledge them, or wait until they expire)";
        return Optional.of(new Refused(Refused.detail(ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED, message)
                .setRetryable(false)
                .build()));
    }

    /** Commits the command, unless it might not fit together with those that are being committed. */
    <T> CompletableFuture<T> reserving(
            Supplier<ClusterState> state, Envelope command, Function<Envelope, CompletableFuture<T>> commit) {
        long growth = growth(command);
        if (growth == 0) {
            return commit.apply(command);
        }
        if (!reserve(state, growth, limit(command))) {
            return CompletableFuture.failedFuture(
                    Refused.exhausted(
                            "server memory: reserved by requests being committed (expected: try again, or raise SURESTATED_HEAP on all servers)"));
        }
        return commit.apply(command).whenComplete((outcome, failure) -> release(growth));
    }

    /** A lone command passes: it may repeat a request that is counted in the state already. */
    private synchronized boolean reserve(Supplier<ClusterState> state, long growth, long limit) {
        boolean fits = reservedBytes == 0 || state.get().heapBytes() + reservedBytes + growth <= limit;
        if (fits) {
            reservedBytes += growth;
        }
        return fits;
    }

    private synchronized void release(long growth) {
        reservedBytes -= growth;
    }

    private long limit(Envelope command) {
        return command.hasSubmitJob() || command.hasRequeueJob() || command.hasPlanNode() || isOfUser(command)
                ? bytesMax
                : bytesMax + bytesMax / HEADROOM_DIVISOR;
    }

    /** 0 = never refused: it frees something, or is an operator's setting. */
    private static long growth(Envelope command) {
        return switch (command.getCommandCase()) {
            case SUBMIT_JOB -> HeapSize.ofSubmitted(command.getSubmitJob().getJob());
            case REQUEUE_JOB ->
                command.getRequeueJob().hasFinished()
                        ? HeapSize.ofSubmitted(
                                command.getRequeueJob().getFinished().getJob())
                        : 0;
            case COMMIT_PLAN -> growth(command.getCommitPlan().getPlan());
            case HOLD_PLAN -> growth(command.getHoldPlan().getPlan());
            case PLAN_NODE, RESIZE_JOB, UPDATE_JOB, AMEND_JOB, SIGNAL_JOB -> HeapSize.ofEntity(command);
            case PUT_RESOURCES -> isOfUser(command) ? HeapSize.ofEntity(command) : 0;
            default -> 0;
        };
    }

    /** A secret or a service that a user sets. Re-encryption and scaling, which expect a revision, are let through. */
    private static boolean isOfUser(Envelope command) {
        return command.getPutResources().getResourcesList().stream()
                .anyMatch(resource -> (resource.hasSecret() && !resource.hasExpectedRevision())
                        || (resource.hasService() && resource.getExpectedRevision() == 0));
    }

    private static long growth(Plan plan) {
        return HeapSize.ofAllocations(plan.getGangsList().stream()
                .mapToLong(GangPlacement::getPlacementsCount)
                .sum());
    }

    private static String size(long bytes) {
        return bytes >= 10 << 20 ? (bytes >> 20) + "Mi" : (bytes >> 10) + "Ki";
    }
}
