package io.surestate.statemachine.cluster;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.SetAccelerator;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.resource.AcceleratorModels;
import io.surestate.statemachine.state.Change;
import java.util.TreeMap;

/** Adds, replaces or removes a model in the accelerator performance table. */
public final class SetAcceleratorHandler {
    public Outcome decide(StateTransaction txn, SetAccelerator command) {
        AcceleratorModel requested = command.getAccelerator();
        return AcceleratorModels.problem(requested)
                .map(message -> Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message))
                .orElseGet(() -> set(txn, requested));
    }

    private static Outcome set(StateTransaction txn, AcceleratorModel requested) {
        ClusterMeta meta = txn.state().meta();
        TreeMap<String, AcceleratorModel> models = new TreeMap<>();
        meta.getAcceleratorsList().forEach(model -> models.put(model.getModel(), model));
        if (requested.getUnitsCount() == 0 && requested.getClassesCount() == 0) {
            models.remove(requested.getModel());
        } else {
            models.put(requested.getModel(), AcceleratorModels.sorted(requested));
        }
        if (models.size() > SchedulingLimits.ACCELERATOR_MODELS_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "accelerator models",
                    Integer.toString(models.size()),
                    "at most " + SchedulingLimits.ACCELERATOR_MODELS_MAX + "; remove one first");
        }
        ClusterMeta done = meta.toBuilder()
                .clearAccelerators()
                .addAllAccelerators(models.values())
                .build();
        txn.add(new Change.MetaPut(done));
        return Outcomes.meta(done);
    }
}
