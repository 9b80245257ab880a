package io.surestate.statemachine.state;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.statemachine.state.value.HeapSize;
import io.surestate.statemachine.state.value.HoldOwner;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Active holds, and for a while those that ended, with their estimated heap. Immutable. */
public record HoldTable(
        TreePMap<String, Hold> byId, TreePSet<Due> due, TreePMap<String, Owned> perOwner, int active, long bytes) {
    static final HoldTable EMPTY = new HoldTable(TreePMap.empty(), TreePSet.empty(), TreePMap.empty(), 0, 0);

    /** When an active hold expires or an ended one is deleted. */
    record Due(long millis, String id) implements Comparable<Due> {
        static Due of(Hold hold) {
            boolean isActive = hold.getState() == HoldState.HOLD_STATE_STANDING;
            return new Due(
                    isActive
                            ? hold.getExpiresMillis()
                            : hold.getEndedMillis() - hold.getEndedOffsetMillis() + LedgerLimits.HOLD_REMEMBERED_MILLIS,
                    hold.getId());
        }

        @Override
        public int compareTo(Due other) {
            int byTime = Long.compare(millis, other.millis);
            return byTime != 0 ? byTime : id.compareTo(other.id);
        }
    }

    /** How many active holds an owner has, and its ended ones in the order in which they are forgotten. */
    record Owned(int active, TreePSet<Due> ended) {
        static final Owned NONE = new Owned(0, TreePSet.empty());

        Owned with(Hold hold) {
            return activeHold(hold) == 1 ? new Owned(active + 1, ended) : new Owned(active, ended.plus(Due.of(hold)));
        }

        Owned without(Hold hold) {
            return activeHold(hold) == 1 ? new Owned(active - 1, ended) : new Owned(active, ended.minus(Due.of(hold)));
        }

        int all() {
            return active + ended.size();
        }
    }

    private static int activeHold(Hold hold) {
        return hold.getState() == HoldState.HOLD_STATE_STANDING ? 1 : 0;
    }

    Optional<Hold> hold(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    Owned of(HoldOwner owner) {
        return perOwner.getOrDefault(owner.key(), Owned.NONE);
    }

    /** Returns the holds with a greater id than the given one, by id. */
    public Collection<Hold> holdsAfter(String id) {
        return byId.tailMap(id, false).values();
    }

    /** Returns how many holds of an owner are active or remembered. */
    public int holdsOf(HoldOwner owner) {
        return of(owner).all();
    }

    public int activeHoldsOf(HoldOwner owner) {
        return of(owner).active();
    }

    /** Returns the id of the ended hold of an owner that is the first to be forgotten. */
    public Optional<String> oldestEndedHoldOf(HoldOwner owner) {
        return of(owner).ended().stream().findFirst().map(Due::id);
    }

    /** Returns the cluster time at which the next hold expires or is forgotten, or empty if there is none. */
    public OptionalLong earliestHoldMillis() {
        return due.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(due.first().millis());
    }

    /** Returns the holds that are to expire or to be forgotten at this cluster time, the first due first. */
    public List<Hold> dueHolds(long timeMillis, int limit) {
        return due.stream()
                .takeWhile(next -> next.millis() <= timeMillis)
                .limit(limit)
                .map(next -> hold(next.id()).orElseThrow())
                .toList();
    }

    private TreePMap<String, Owned> reindexed(Hold hold, BiFunction<Owned, Hold, Owned> change) {
        TreePMap<String, Owned> index = perOwner;
        for (HoldOwner owner : List.of(
                HoldOwner.tenant(hold.getTenant()), HoldOwner.principal(hold.getTenant(), hold.getPrincipal()))) {
            Owned owned = change.apply(of(owner), hold);
            index = owned.all() == 0 ? index.minus(owner.key()) : index.plus(owner.key(), owned);
        }
        return index;
    }

    HoldTable with(Hold hold) {
        HoldTable rest = hold(hold.getId()).map(before -> without(hold.getId())).orElse(this);
        return new HoldTable(
                rest.byId.plus(hold.getId(), hold),
                rest.due.plus(Due.of(hold)),
                rest.reindexed(hold, Owned::with),
                rest.active + activeHold(hold),
                rest.bytes + HeapSize.ofEntity(hold));
    }

    HoldTable without(String id) {
        Hold gone = hold(id).orElseThrow();

        return new HoldTable(
                byId.minus(id),
                due.minus(Due.of(gone)),
                reindexed(gone, Owned::without),
                active - activeHold(gone),
                bytes - HeapSize.ofEntity(gone));
    }
}
