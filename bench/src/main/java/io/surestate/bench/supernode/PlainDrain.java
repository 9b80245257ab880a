package io.surestate.bench.supernode;

import io.surestate.log.v1.ChangeCordons;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.UncordonNode;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Does what a script around Slurm's drain does: it closes the next rack, waits until its jobs have ended, repairs it and opens it. */
final class PlainDrain extends RackUpdate {
    private final Set<Integer> emptying = new TreeSet<>();
    private final Set<Integer> repairing = new TreeSet<>();
    private int next;

    PlainDrain(Terms terms) {
        super(terms);
    }

    @Override
    boolean step(Run run) {
        int first = next;
        while (next < terms.racks().count() && emptying.size() + repairing.size() < terms.maxUnavailable()) {
            change(run, next, ChangeCordons.newBuilder().setCordon(CordonNode.getDefaultInstance()));
            emptying.add(next++);
        }
        ClusterState state = run.cluster().state();
        for (int rack : List.copyOf(emptying)) {
            if (nodes(rack)
                    .allMatch(
                            node -> state.node(node).orElseThrow().allocations().isEmpty())) {
                repair(run, rack);
            }
        }
        return next > first;
    }

    private void repair(Run run, int rack) {
        nodes(rack).forEach(node -> countRepair(run.cluster().state(), node));
        emptying.remove(rack);
        repairing.add(rack);
        run.driver().at(run.cluster().timeMillis() + terms.repairMillis(), () -> {
            change(run, rack, ChangeCordons.newBuilder().setUncordon(UncordonNode.getDefaultInstance()));
            repairing.remove(rack);
        });
    }

    private void change(Run run, int rack, ChangeCordons.Builder change) {
        run.cluster()
                .apply(Envelope.newBuilder()
                        .setChangeCordons(change.addAllNodes(nodes(rack).toList())));
    }

    private Stream<String> nodes(int rack) {
        int size = terms.racks().model().nodes();
        return IntStream.range(rack * size, (rack + 1) * size).mapToObj(FakeNodes::name);
    }

    @Override
    Stream<String> unavailable(ClusterState state) {
        return Stream.concat(emptying.stream(), repairing.stream()).flatMap(this::nodes);
    }

    @Override
    boolean isDone(ClusterState state) {
        return next == terms.racks().count() && emptying.isEmpty() && repairing.isEmpty();
    }
}
