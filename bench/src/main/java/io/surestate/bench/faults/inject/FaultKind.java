package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.load.Tasks;
import io.surestate.bench.faults.testbed.Testbed;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** One row of the table of outages. */
public record FaultKind(String name, Target target, Harm harm, Function<Scene, Injection> injector) {
    /** What a fault hits. */
    public enum Target {
        LEADER,
        FOLLOWER,
        NODE,
        /** A job that runs for the whole campaign. */
        JOB,
        /** The injector knows what. */
        OTHER;

        public String choose(String leader, Random random) {
            List<String> choices = switch (this) {
                case LEADER -> List.of(leader);
                case FOLLOWER -> Testbed.serversExcept(leader);
                case NODE -> Testbed.NODES;
                case JOB -> Tasks.pinnedJobs();
                case OTHER -> List.of("-");
            };
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
