package io.surestate.scheduler.cluster.claim;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.filter.BackfillFilter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The backfill reservations of the independent parts of a cluster, in queue order. Immutable. */
public record BackfillReservations(List<BackfillReservation> all) {
    public static final BackfillReservations NONE = new BackfillReservations(List.of());

    public BackfillReservations {
        all = List.copyOf(all);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns whether one of them is for the job with this uid. */
    public boolean has(String uid) {
        return all.stream().anyMatch(one -> one.job().getUid().equals(uid));
    }

    public BackfillReservations filter(Predicate<BackfillReservation> kept) {
        return all.isEmpty()
                ? this
                : new BackfillReservations(all.stream().filter(kept).toList());
    }

    /** Returns those of the jobs with these uids. */
    public BackfillReservations of(List<String> uids) {
        return filter(one -> uids.contains(one.job().getUid()));
    }

    /** Returns those of other jobs. */
    public BackfillReservations without(String uid) {
        return filter(one -> !one.job().getUid().equals(uid));
    }

    /** Returns those that a job may not use if it starts at this timestamp. */
    public BackfillReservations binding(Job job, long limit, long predicted, long now) {
        return without(job.getUid()).filter(one -> !one.lendsTo(limit, predicted, now));
    }

    /** Returns those that can concern a job which is limited to these nodes. */
    public BackfillReservations concerning(Predicate<String> nodes) {
        return filter(one -> !one.reserved().consumables().isEmpty()
                || one.reserved().nodes().stream().anyMatch(nodes));
    }

    /** Returns the filters that keep another job off them. */
    public List<BackfillFilter> filtersFor(Job other) {
        return all.stream().map(one -> one.filterFor(other)).toList();
    }

    /** Returns the uids of their jobs. */
    public List<String> uids() {
        return all.stream().map(one -> one.job().getUid()).toList();
    }

    /** Returns all that is reserved. */
    public Reserved reserved() {
        if (all.size() == 1) {
            return all.get(0).reserved();
        }
        Set<String> nodes = new TreeSet<>();
        Set<String> consumables = new TreeSet<>();
        for (BackfillReservation one : all) {
            nodes.addAll(one.reserved().nodes());
            consumables.addAll(one.reserved().consumables());
        }
        return new Reserved(nodes, consumables);
    }
}
