package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.view.NodeSignals;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One way in which the queue can make a plan. {@link ClusterQueue#plan} asks its phases in order, and the first one that has something to
 * propose makes the plan.
 *
 * @param startsJobs whether its plan counts as a start for {@link Input#followsStart}
 * @param planner returns the gangs of the plan, or none
 */
record Phase(String name, boolean startsJobs, Function<Input, List<GangPlacement>> planner) {
    /**
     * What a phase plans from, besides the state.
     *
     * @param open is what the windows and the reservations leave, as of the last pass
     * @param followsStart whether the previous plan started jobs. While that goes on, the phases behind the starts get no turn
     */
    record Input(long clusterMillis, OpenNodes open, NodeSignals signals, boolean followsStart) {
        ReservationCalendar calendar() {
            return open.calendar();
        }
    }

    static Phase starting(String name, Function<Input, List<GangPlacement>> planner) {
        return new Phase(name, true, planner);
    }

    static Phase atRest(String name, Function<Input, List<GangPlacement>> planner) {
        return new Phase(name, false, planner);
    }

    Phase onlyIf(Predicate<Input> due) {
        return new Phase(name, startsJobs, input -> due.test(input) ? planner.apply(input) : List.of());
    }
}
