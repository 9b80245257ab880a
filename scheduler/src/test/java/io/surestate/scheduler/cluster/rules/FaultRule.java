package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.log.v1.DeleteReservation;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.List;
import java.util.function.Consumer;

/** Checks the half of rule 6 on windows: a gang keeps the same nodes through a fault as if no window lay ahead. */
record FaultRule(Findings findings) {
    void check(Driver driver, Consumer<VirtualCluster> fault) {
        List<AdvanceReservation> coming = driver.state().policy().reservations().stream()
                .filter(window -> window.getStartMillis() > driver.now()
                        && window.getMaintenance().isEmpty())
                .toList();
        if (coming.isEmpty()) {
            return;
        }
        VirtualCluster with = driver.copy();
        VirtualCluster without = driver.copy();
        coming.forEach(window -> without.apply(Envelope.newBuilder()
                .setDeleteReservation(DeleteReservation.newBuilder().setName(window.getName()))));
        fault.accept(with);
        fault.accept(without);
        Model model = Model.of(driver);
        for (Gang gang : model.gangs) {
            List<String> expected = nominated(without, gang);
            if (gang.running()
                    && (Host.mask(expected) & model.policy.closedNodes(gang, model.now, gang.limit())) != 0) {
                List<String> kept = nominated(with, gang);
                findings.check(
                        Check.COMING_WINDOW_LETS_GANG_STAY,
                        model,
                        kept.equals(expected),
                        () -> "after the last event, " + gang.name() + " keeps " + kept + " instead of " + expected);
            }
        }
    }

    private static List<String> nominated(VirtualCluster cluster, Gang gang) {
        return cluster.state().nominatedFor(gang.uid()).stream()
                .map(Allocation::getNode)
                .sorted()
                .toList();
    }
}
