package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.load.Tasks;
import io.surestate.bench.faults.testbed.Testbed;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/** One row of the table of outages. */
public record FaultKind(String name, Target target, Layer layer, Harm harm, Function<Scene, Injection> injector) {
    /** The part of a host that a fault hits, which decides what it can overlap with. */
    public enum Layer {
        /** The processes, disk or clock of a host. */
        HOST,
        NETWORK,
        SHARE,
        /** The log or snapshots of a server, which only a quorum of the others can restore. */
        DATA,
        /** The membership of a server, with its data. */
        MEMBERS,
        /** A client, which needs a working leader for its start and its end. */
        CLIENT
    }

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
