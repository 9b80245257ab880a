package io.surestate.agent.hooks;

import io.surestate.agent.core.NodeHealthService;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.HookFailures;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.RepairOrder;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Puts the hooks of a node in order: a repair runs alone, checks follow it, and no job starts before they have. Agent thread only. */
public final class NodeHooks implements NodeHealthService, PrologStage.Node {

    private final HealthChecks checks;
    private final Optional<Repairs> repairs;
    private final PrologStage jobs;
    private Optional<RepairOrder> order = Optional.empty();

    public NodeHooks(HealthChecks checks, Optional<Repairs> repairs, JobScripts scripts) {
        this.checks = checks;
        this.repairs = repairs;
        this.jobs = new PrologStage(scripts, this);
    }

    /** The stage of prolog and epilog. */
    public TaskStage stage() {
        return jobs;
    }

    @Override
    public void poll(long nowMillis, BooleanSupplier idle) {
        repairs.ifPresent(repair -> {
            repair.poll(nowMillis);
            // Tasks that the ledger has dropped may still be ending.
            if (isOrdered() && !repair.inProgress() && checks.idle() && idle.getAsBoolean()) {
                checks.reset();
                repair.begin(order.orElseThrow());
            }
        });
        checks.poll(nowMillis, isRepairing());
    }

    private boolean isOrdered() {
        return repairs.flatMap(repair -> order.filter(repair::isNew)).isPresent();
    }

    private boolean isRepairing() {
        return isOrdered() || repairs.filter(Repairs::inProgress).isPresent();
    }

    @Override
    public void order(Optional<RepairOrder> repair) {
        order = repair;
        repairs.ifPresent(known -> known.ordered(repair));
    }

    @Override
    public Optional<HealthReport> report() {
        HealthReport.Builder report = HealthReport.newBuilder();
        if (isChecked()) {
            report.setChecked(true).addAllFailedChecks(checks.failures());
        }
        repairs.ifPresent(repair -> repair.addTo(report));
        jobs.addTo(report);
        return Optional.of(report.build());
    }

    @Override
    public boolean isChecked() {
        return checks.complete() && !isRepairing();
    }

    @Override
    public Optional<String> failure() {
        return checks.failures().stream().findFirst().map(HookFailures::describe);
    }
}
