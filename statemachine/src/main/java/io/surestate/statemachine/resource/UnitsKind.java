package io.surestate.statemachine.resource;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.AcceleratorUnits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import java.util.Collection;
import java.util.stream.Stream;

/** The accelerator performance table, by model. */
public final class UnitsKind extends MetadataKind<AcceleratorUnits> {
    UnitsKind() {
        super(
                KindCase.UNITS,
                AcceleratorUnits.class,
                AcceleratorUnits.parser(),
                AcceleratorUnits::getModel,
                SchedulingLimits.ACCELERATOR_MODELS_MAX);
    }

    @Override
    public AcceleratorUnits admit(AcceleratorUnits requested) {
        require(AcceleratorModels.problem(row(requested)));
        if (requested.getUnitsCount() == 0 && requested.getClassesCount() == 0) {
            throw new InvalidResourceException(
                    "units, classes: none (expected: at least one, such as units: {fp16: 989})");
        }
        return object(AcceleratorModels.sorted(row(requested)));
    }

    @Override
    Stream<AcceleratorUnits> read(ClusterMeta meta) {
        return meta.getAcceleratorsList().stream().map(UnitsKind::object);
    }

    @Override
    void write(ClusterMeta.Builder meta, Collection<AcceleratorUnits> objects) {
        meta.clearAccelerators();
        objects.forEach(object -> meta.addAccelerators(row(object)));
    }

    private static AcceleratorModel row(AcceleratorUnits object) {
        return AcceleratorModel.newBuilder()
                .setModel(object.getModel())
                .addAllUnits(object.getUnitsList())
                .addAllClasses(object.getClassesList())
                .build();
    }

    private static AcceleratorUnits object(AcceleratorModel row) {
        return AcceleratorUnits.newBuilder()
                .setModel(row.getModel())
                .addAllUnits(row.getUnitsList())
                .addAllClasses(row.getClassesList())
                .build();
    }
}
