package io.surestate.statemachine.search;

import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.NameCursor;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.history.UidCursor;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.search.JobSearch.Scope;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.state.value.JobTerm;
import io.surestate.statemachine.state.value.JobTerm.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Translates a filter into cursors over indexes. Every job that passes the filter is in all of them. */
record FilterCursors(StateView view, JobFilter filter, Scope scope, Order order) {
    /** A live job that has a node is in one of these lists, so a filter by node does not read the queue. */
    private static final List<JobTerm> PLACED = Stream.concat(
                    Stream.of(JobTerm.RETRIED),
                    Stream.of(JobPhase.values())
                            .filter(phase -> phase != JobPhase.JOB_PHASE_PENDING)
                            .map(JobTerm::of))
            .toList();

    /** Returns the cursor over the names of finished jobs, if the search needs one. */
    Optional<NameCursor> names() {
        List<String> tenants = filter.getTenant().isEmpty() ? filter.getTenantsList() : List.of(filter.getTenant());
        return filter.getNamePrefix().isEmpty() || scope == Scope.LIVE
                ? Optional.empty()
                : Optional.of(view.history().jobsNamed(tenants, filter.getNamePrefix(), order));
    }

    /** Returns at least one cursor. That of names comes last, since it needs the others to propose jobs. */
    List<UidCursor> with(List<JobTerm> visible, Optional<NameCursor> names) {
        return Stream.concat(
                        ofTerms(visible).stream(),
                        names.map(finished -> union(Stream.of(allLive()), Stream.of(finished))).stream())
                .toList();
    }

    /** Returns at least one cursor. Those that are likely to be short come first. */
    private List<UidCursor> ofTerms(List<JobTerm> visible) {
        List<UidCursor> cursors = new ArrayList<>();
        if (filter.getUidsCount() > 0) {
            TreeSet<String> uids = new TreeSet<>(filter.getUidsList());
            uids.removeIf(uid -> !Ids.madeUpTo(uid, view.revision()) || Ids.index(uid) == 0);
            return List.of(UidCursor.of(uids, order));
        }
        if (filter.getNodesCount() > 0) {
            List<JobTerm> nodes = new ArrayList<>(terms(Field.NODE, filter.getNodesList()));
            nodes.add(JobTerm.RETRIED);
            cursors.add(anyOf(PLACED, nodes));
        }
        Stream.of(
                        terms(Field.ARRAY, filter.getArrayUidsList()),
                        terms(Field.SLURM_NAME, filter.getSlurmNamesList()),
                        terms(Field.OWNER, filter.getOwnersList()),
                        terms(Field.QOS, filter.getQosList()),
                        terms(Field.PARTITION, filter.getPartitionsList()),
                        terms(Field.TENANT, filter.getTenantsList()),
                        terms(Field.TENANT, filter.getTenant().isEmpty() ? List.of() : List.of(filter.getTenant())),
                        filter.getPhasesList().stream()
                                .distinct()
                                .map(JobTerm::of)
                                .toList(),
                        visible)
                .filter(terms -> !terms.isEmpty() && terms.stream().allMatch(JobTerm::isIndexed))
                .forEach(terms -> cursors.add(anyOf(terms, terms)));
        return cursors.isEmpty()
                ? List.of(union(Stream.of(allLive()), Stream.of(finished(Optional.empty()))))
                : cursors;
    }

    private UidCursor allLive() {
        return UidCursor.of(view.state().jobUids(), order);
    }

    private static List<JobTerm> terms(Field field, List<String> values) {
        return values.stream()
                .map(value -> new JobTerm(field, value))
                .distinct()
                .toList();
    }

    private UidCursor anyOf(List<JobTerm> ofLive, List<JobTerm> ofFinished) {
        return union(
                ofLive.stream().map(term -> UidCursor.of(view.state().jobUids(term), order)),
                ofFinished.stream().map(term -> finished(Optional.of(term))));
    }

    private UidCursor finished(Optional<JobTerm> term) {
        long end = filter.getEndMillis() == 0 ? Long.MAX_VALUE : filter.getEndMillis();
        return view.history().jobUids(term, new Period(filter.getStartMillis(), end), order);
    }

    private UidCursor union(Stream<UidCursor> live, Stream<UidCursor> finished) {
        Stream<UidCursor> inScope = switch (scope) {
            case LIVE -> live;
            case FINISHED -> finished;
            case ALL -> Stream.concat(live, finished);
        };
        return UidCursor.union(inScope.toList(), order);
    }
}
