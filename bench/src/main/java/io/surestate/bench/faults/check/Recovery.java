package io.surestate.bench.faults.check;

import io.surestate.bench.faults.history.Event.Digests;
import io.surestate.bench.faults.history.Event.Exited;
import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The cluster is whole again after each fault, with equal replicas, and no process exits that the fault did not hit. */
final class Recovery {
    private Recovery() {}

    static List<String> check(History history) {
        List<Fault> faults = history.all(Fault.class);
        List<String> violations = new ArrayList<>();
        faults.stream()
                .filter(fault -> !fault.recovered())
                .forEach(fault -> violations.add("no recovery from " + fault));
        history.all(Digests.class).stream()
                .filter(digests -> Set.copyOf(digests.byServer().values()).size() > 1)
                .forEach(digests -> violations.add("replicas differ: " + digests));
        history.all(Exited.class).stream()
                .filter(exit -> faults.stream().noneMatch(fault -> explains(fault, exit)))
                .forEach(exit -> violations.add("exit without a fault of its own: " + exit));
        return violations;
    }

    private static boolean explains(Fault fault, Exited exit) {
        return fault.target().equals(exit.process()) && exit.at() >= fault.injected() && exit.at() <= fault.ended();
    }
}
