package io.surestate.statemachine;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.cluster.WallOffset;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.ledger.CapacityChanges;
import io.surestate.statemachine.ledger.DerivedChanges;
import io.surestate.statemachine.node.NodePartitions;
import io.surestate.statemachine.request.RequestDeduplicator;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.HistoryBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what a log entry does. It takes a state and an entry, and returns the next state, the changes that lead to
 * it, and one outcome for each command. Every server computes this by itself, and again when it replays its log.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>The result depends only on the state and the entry. Handlers read no clock, file or random number: the time
 *       comes from the entry, and new ids from its index.
 *   <li>Every version gets the same result at the same feature level, down to the wording of a message. New behavior
 *       therefore needs a new level in {@code FeatureLevels}.
 *   <li>A request that is repeated while its id is remembered takes effect once.
 *   <li>A handler that throws changes nothing. Its command is rejected, and the other commands of the entry go on.
 * </ul>
 *
 * <p>A command is first rejected if it was meant for the term of another leader, or answered from the stored outcome if
 * its request is known. Otherwise {@code StandardHandlers} picks its handler, which records changes in a {@code
 * StateTransaction}. What follows from those changes is derived in the same transaction, such as the start of a gang
 * that waited for the freed resources. Last, the outcome is stored under the request's key.
 *
 * <p>This class has no state, and is thread-safe if its listener is.
 */
public final class Core {
    /** The result of one entry: the next state, one outcome per command, and all changes in order. */
    public record EntryDecision(ClusterState next, List<Outcome> outcomes, List<Change> changes) {}

    private final RequestDeduplicator requests = new RequestDeduplicator();
    private final CommandHandlers handlers;
    private final FaultListener faults;

    public Core(FaultListener faults) {
        this(new StandardHandlers(), faults);
    }

    Core(CommandHandlers handlers, FaultListener faults) {
        this.handlers = handlers;
        this.faults = faults;
    }

    /** Decides all commands of an entry, each seeing the effects of those before it. */
    public EntryDecision decide(ClusterState state, CommittedEntry committed) {
        ClusterState next = state.at(committed.index(), committed.term());
        List<Outcome> outcomes = new ArrayList<>();
        List<Change> changes = new ArrayList<>();
        if (committed.entry().isPresent()) {
            LogEntry entry = committed.entry().get();
            checkLevel(entry, committed.index());
            next = advanceTime(next, entry, changes);
            int ordinal = 0;
            for (Envelope envelope : entry.getCommandsList()) {
                long time = next.meta().getTimeMillis();
                long wall = entry.getWallMillis() == 0 ? time : entry.getWallMillis();
                Decision decision = decide(
                        next, envelope, new ApplyContext(committed.index(), committed.term(), time, wall, ordinal));
                next = decision.next();
                ordinal = decision.nextOrdinal();
                outcomes.add(decision.outcome());
                changes.addAll(decision.changes());
            }
        }
        next = countHistory(next, changes);
        return new EntryDecision(next, outcomes, changes);
    }

    /** Decides one command. */
    public Decision decide(ClusterState state, Envelope envelope, ApplyContext context) {
        return refusal(state, envelope, context)
                .map(outcome -> new Decision(outcome, List.of(), state, context.firstOrdinal()))
                .orElseGet(() -> decideAccepted(state, envelope, context));
    }

    private Optional<Outcome> refusal(ClusterState state, Envelope envelope, ApplyContext context) {
        long term = envelope.getRequiredTerm();
        if (term != 0 && term != context.term()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "term",
                    Long.toString(context.term()),
                    term + ", that of the leader that proposed this"));
        }
        boolean first = envelope.getCommandCase() == Envelope.CommandCase.INIT_CLUSTER;
        if (!state.initialised() && !first) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "command",
                    commandName(envelope),
                    "the cluster's bootstrap first"));
        }
        return envelope.hasRequest() ? requests.answer(state, envelope, context.timeMillis()) : Optional.empty();
    }

    private Decision decideAccepted(ClusterState state, Envelope envelope, ApplyContext context) {
        StateTransaction txn = new StateTransaction(state, context, envelope.getPrincipal());
        Outcome outcome;
        try {
            outcome = handlers.decide(txn, envelope);
            ResourceKinds.runDeletionCallbacks(txn);
            NodePartitions.settle(state, txn);
            DerivedChanges.settle(txn);
            CapacityChanges.record(state, txn);
        } catch (RuntimeException defect) {
            faults.handlerFailed(context.index(), commandName(envelope), defect);
            txn = new StateTransaction(state, context);
            outcome = Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INTERNAL,
                    "command",
                    commandName(envelope),
                    "a handler that does not fail; nothing was changed");
        }
        if (envelope.hasRequest()) {
            outcome = requests.keep(txn, envelope, outcome);
        }
        return new Decision(outcome, txn.changes(), txn.state(), txn.nextOrdinal());
    }

    private static ClusterState countHistory(ClusterState state, List<Change> changes) {
        ClusterMeta meta = state.meta();
        long added = meta.getFeatureLevel() < FeatureLevels.HISTORY_LIMITS ? 0 : HistoryBytes.of(changes);
        if (added == 0) {
            return state;
        }
        Change count = new Change.MetaPut(meta.toBuilder()
                .setHistoryBytes(Math.max(0, meta.getHistoryBytes() + added))
                .build());
        changes.add(count);
        return state.apply(count);
    }

    private static ClusterState advanceTime(ClusterState state, LogEntry entry, List<Change> changes) {
        ClusterMeta meta = state.meta();
        long time = Math.max(meta.getTimeMillis(), entry.getTimeMillis());
        if (time == meta.getTimeMillis() && !WallOffset.isOutdated(meta, time, entry.getWallMillis())) {
            return state;
        }
        Change.MetaPut advance = new Change.MetaPut(
                WallOffset.measured(meta.toBuilder().setTimeMillis(time).build(), time, entry.getWallMillis()));
        changes.add(advance);
        CapacityChanges.ofClockStep(meta, advance.meta()).ifPresent(changes::add);
        return state.apply(advance);
    }

    private static void checkLevel(LogEntry entry, long index) {
        if (entry.getFeatureLevel() > FeatureLevels.NEWEST) {
            throw new UpgradeRequiredException(index, entry.getFeatureLevel());
        }
    }

    private static String commandName(Envelope envelope) {
        return envelope.getCommandCase().name();
    }
}
