package io.surestate.statemachine.resource;

import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.PrecisionUnits;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Validates and normalizes a row of the accelerator performance table. Apply runs this, so its messages are frozen. */
public final class AcceleratorModels {
    private AcceleratorModels() {}

    public static Optional<String> problem(AcceleratorModel requested) {
        boolean printable = requested.getModel().chars().noneMatch(Character::isISOControl);
        if (requested.getModel().isBlank() || requested.getModel().length() > ApiLimits.NAME_CHARS_MAX || !printable) {
            return Optional.of(Names.message(
                    "model",
                    requested.getModel(),
                    "a name of 1 to " + ApiLimits.NAME_CHARS_MAX + " printable characters"));
        }
        return counts(requested).or(() -> units(requested)).or(() -> classes(requested));
    }

    private static Optional<String> counts(AcceleratorModel requested) {
        boolean many = requested.getUnitsCount() > SchedulingLimits.PRECISIONS_PER_MODEL_MAX
                || requested.getClassesCount() > SchedulingLimits.CLASSES_PER_MODEL_MAX;
        return many
                ? Optional.of("units, classes: " + requested.getUnitsCount() + ", " + requested.getClassesCount()
                        + " (expected: at most " + SchedulingLimits.PRECISIONS_PER_MODEL_MAX + " and "
                        + SchedulingLimits.CLASSES_PER_MODEL_MAX + ")")
                : Optional.empty();
    }

    private static Optional<String> units(AcceleratorModel requested) {
        for (PrecisionUnits units : requested.getUnitsList()) {
            Optional<String> name = Names.labelProblem("precision", units.getPrecision());
            if (name.isPresent()) {
                return name;
            }
            if (units.getUnits() < 1 || units.getUnits() > SchedulingLimits.UNITS_PER_DEVICE_MAX) {
                return Optional.of(Names.message(
                        units.getPrecision(),
                        Long.toString(units.getUnits()),
                        "1 to " + SchedulingLimits.UNITS_PER_DEVICE_MAX + " units"));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> classes(AcceleratorModel requested) {
        return requested.getClassesList().stream()
                .flatMap(name -> Names.labelProblem("class", name).stream())
                .findFirst();
    }

    /** If a precision appears twice, the last wins. */
    public static AcceleratorModel sorted(AcceleratorModel requested) {
        TreeMap<String, PrecisionUnits> units = new TreeMap<>();
        requested.getUnitsList().forEach(one -> units.put(one.getPrecision(), one));
        List<String> classes =
                requested.getClassesList().stream().sorted().distinct().toList();
        return AcceleratorModel.newBuilder()
                .setModel(requested.getModel())
                .addAllUnits(units.values())
                .addAllClasses(classes)
                .build();
    }
}
