package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.load.Tasks;
import io.surestate.bench.faults.testbed.Disk;
import io.surestate.bench.faults.testbed.Firewall;
import io.surestate.bench.faults.testbed.Supervisor;
import io.surestate.bench.faults.testbed.Testbed;
import java.util.List;
import java.util.Random;

/**
 * Where a fault is injected.
 *
 * @param target a server, node or job, as its kind asks for
 * @param leader the server that leads before the fault
 */
public record Scene(Testbed testbed, Tasks tasks, Firewall firewall, String target, String leader, Random random) {
    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Disk disk() {
        return testbed.disk(target);
    }

    Supervisor supervisor() {
        return testbed.supervisor();
    }

    /** Of the server or agent that is the target. */
    ProcessHandle process() {
        return supervisor().process(target).orElseThrow();
    }

    void restart() {
        supervisor().start(target);
    }
}
