package io.surestate.client.scheduler;

import io.surestate.api.v1.Allocation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What one round has to decide.
 *
 * @param nodes are by name
 * @param leaving has the allocations on draining nodes, if its one job moves
 */
record Offer(Kind kind, Collection<PendingJob> jobs, Map<String, Node> nodes, List<Allocation> leaving) {
    enum Kind {
        /** The jobs wait, and may claim their turn. */
        WAITING,
        /** The jobs wait where no queue gives turns, so it is always theirs. */
        WITHOUT_QUEUE,
        /** The turn of the jobs has come. */
        TURN,
        /** The job must leave a draining node. */
        MOVE
    }

    static Offer waiting(Cache cache, Collection<PendingJob> jobs, boolean hasQueue) {
        return new Offer(hasQueue ? Kind.WAITING : Kind.WITHOUT_QUEUE, jobs, cache.nodes(), List.of());
    }

    /** The job may use its own resources again. */
    static Offer move(Cache cache, PendingJob job, List<Allocation> leaving) {
        return new Offer(Kind.MOVE, List.of(job), cache.nodesWithout(cache.boundTo(job.uid())), leaving);
    }

    /** The jobs may use what is held for any of them, and what is free outside the reserved nodes. */
    static Offer turn(Cache cache, List<PendingJob> jobs, Set<String> reserved) {
        List<Allocation> held =
                jobs.stream().flatMap(job -> cache.heldFor(job.uid()).stream()).toList();
        Map<String, Node> all = cache.nodesWithout(held);
        Map<String, Node> open = new TreeMap<>(all);
        reserved.forEach(open::remove);
        held.stream().map(Allocation::getNode).filter(all::containsKey).forEach(name -> open.put(name, all.get(name)));
        return new Offer(Kind.TURN, jobs, open, List.of());
    }

    /** Returns whether the round sees all the jobs that wait, and so may preempt and resets the timer. */
    boolean isGeneral() {
        return kind == Kind.WAITING || kind == Kind.WITHOUT_QUEUE;
    }
}
