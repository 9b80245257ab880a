package io.surestate.server.subsystem.scheduling;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Plan;
import io.surestate.server.api.request.ObjectShares;
import io.surestate.statemachine.job.NextElements;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Footprint;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;

/** Checks the limits that apply does not know against the elements that a plan would create. Pure. */
final class ElementRoom {
    private ElementRoom() {}

    /** Returns the uids of the plan's arrays whose next elements might exceed the heap, or their owner's share of the jobs. */
    static List<String> arraysWithout(ClusterState state, Plan plan, long stateBytesMax) {
        List<String> arrays = plan.getGangsList().stream()
                .flatMap(gang -> state.job(gang.getJobUid()).stream())
                .map(JobEntry::job)
                .filter(Job::hasElement)
                .map(element -> element.getElement().getArrayUid())
                .distinct()
                .toList();
        List<String> without = new ArrayList<>();
        Footprint granted = Footprint.NONE;
        for (String uid : arrays) {
            Job array = state.job(uid).orElseThrow().job();
            Footprint one = Footprint.ofSubmitted(array);
            int count = NextElements.countAfterPlan(array);
            Footprint more = granted.plus(new Footprint(count * one.jobs(), count * one.tasks(), count * one.bytes()));
            String owner = array.getPrincipal();
            boolean fits = state.heapBytes() + more.bytes() <= stateBytesMax
                    && ObjectShares.refusal(
                                    state.meta(),
                                    owner,
                                    state.footprints().total(),
                                    state.footprints().of(owner),
                                    more)
                            .isEmpty();
            if (fits) {
                granted = more;
            } else {
                without.add(uid);
            }
        }
        return without;
    }
}
