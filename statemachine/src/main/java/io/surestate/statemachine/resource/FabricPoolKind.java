package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/** Pools of memory or storage on a fabric. One that is in use cannot be deleted or change its type. */
public final class FabricPoolKind extends DomainAmountKind<FabricPool> {
    FabricPoolKind() {
        super(
                KindCase.FABRICPOOL,
                FabricPool.class,
                FabricPool.parser(),
                FabricPool::getName,
                BudgetLimits.FABRIC_POOLS_MAX);
    }

    @Override
    public FabricPool admit(FabricPool pool) {
        require(Names.subdomainProblem("name", pool.getName()));
        if (pool.getType() == FabricPoolType.FABRIC_POOL_TYPE_UNSPECIFIED
                || pool.getType() == FabricPoolType.UNRECOGNIZED) {
            throw new InvalidResourceException("type: absent or unknown (expected: MEMORY or STORAGE)");
        }
        require(Ranges.problem("capacity (bytes)", pool.getCapacityBytes(), 1, LedgerLimits.CONSUMABLE_AMOUNT_MAX));
        return pool.toBuilder()
                .setMembers(MembersAdmission.admit(pool.getMembers()))
                .clearStatus()
                .clearRevision()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    @Override
    public int levelOf(FabricPool pool) {
        return pool.getType() == FabricPoolType.FABRIC_POOL_TYPE_SHARED ? FeatureLevels.SHARED_VOLUMES : level();
    }

    @Override
    public boolean limitsNominations() {
        return true;
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<FabricPool> changed) {
        return changed.stream()
                .filter(pool -> in(before).getOrDefault(pool.getName(), pool).getType() != pool.getType())
                .flatMap(pool -> checkDelete(before, pool).stream())
                .findFirst();
    }

    @Override
    protected Optional<Outcome> checkDelete(ClusterState after, FabricPool deleted) {
        return after.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(allocation -> allocation.getPooledList().stream()
                        .anyMatch(amount -> amount.getPool().equals(deleted.getName())))
                .findFirst()
                .map(holder -> rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        deleted.getName(),
                        "in use by job " + holder.getTask().getJobUid() + " on " + holder.getNode()
                                + " (expected: that everything is detached)"))
                .or(() -> after.jobs().stream()
                        .map(JobEntry::job)
                        .filter(job -> !job.getStatus().getSharedVolumeId().isEmpty()
                                && job.getSpec().getSharedVolume().getPool().equals(deleted.getName()))
                        .findFirst()
                        .map(job -> rejected(
                                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                                deleted.getName(),
                                "in use by job " + job.getUid() + " (expected: that its shared volume is deleted)")));
    }

    @Override
    String label(FabricPool pool) {
        return DomainAmount.poolLabel(pool.getName());
    }

    @Override
    FabricPool withStatus(FabricPool pool, DomainAmount amount, int offNodes) {
        FabricPool.Builder shown = pool.toBuilder();
        shown.getStatusBuilder()
                .setAllocatedBytes(amount.total() + amount.excess())
                .setFreeBytes(amount.free())
                .setNodes(amount.load().nodes())
                .setOffNodes(offNodes);
        return shown.build();
    }
}
