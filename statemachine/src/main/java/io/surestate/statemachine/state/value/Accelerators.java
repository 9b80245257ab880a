package io.surestate.statemachine.state.value;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PrecisionUnits;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The accelerator performance table; resolves requests for device classes and compute units into models and counts.
 * Immutable.
 */
public final class Accelerators {
    private final List<AcceleratorModel> models;

    public Accelerators(List<AcceleratorModel> models) {
        this.models = models;
    }

    /** A device count of one model, and the compute units it has beyond the request. */
    private record Option(String model, int count, long wasted) {}

    /** One alternative for a task's request, and the model that provides its compute units, if any. */
    private record Variant(String model, Resources resources) {}

    /** Resolves classes and compute units into models and counts, least wasteful first. Empty if no model qualifies. */
    public List<Resources> alternatives(Resources requested) {
        return plain(requested)
                ? List.of(requested)
                : variants(requested).stream().map(Variant::resources).toList();
    }

    /** As {@link #alternatives(Resources)} for all groups of a job, all of their units on one model. */
    public List<JobSpec> alternatives(JobSpec spec) {
        if (spec.getGroupsList().stream().allMatch(group -> plain(group.getResources()))) {
            return List.of(spec);
        }
        List<List<Variant>> variants = spec.getGroupsList().stream()
                .map(group -> variants(group.getResources()))
                .toList();
        Stream<String> served = variants.stream()
                .flatMap(List::stream)
                .map(Variant::model)
                .filter(model -> !model.isEmpty())
                .distinct();
        boolean units = spec.getGroupsList().stream()
                .anyMatch(group -> unitsLine(group.getResources()).isPresent());
        return (units ? served : Stream.of(""))
                .flatMap(model -> onModel(spec, variants, model).stream())
                .toList();
    }

    private static Optional<JobSpec> onModel(JobSpec spec, List<List<Variant>> variants, String model) {
        List<TaskGroup> groups = new ArrayList<>();
        for (int i = 0; i < variants.size(); i++) {
            TaskGroup group = spec.getGroups(i);
            variants.get(i).stream()
                    .filter(variant ->
                            variant.model().isEmpty() || variant.model().equals(model))
                    .findFirst()
                    .ifPresent(variant -> groups.add(
                            group.toBuilder().setResources(variant.resources()).build()));
        }
        return groups.size() < variants.size()
                ? Optional.empty()
                : Optional.of(
                        spec.toBuilder().clearGroups().addAllGroups(groups).build());
    }

    private static boolean plain(Resources requested) {
        return requested.getDevicesList().stream()
                .allMatch(line -> line.getUnits() == 0 && line.getDeviceClass().isEmpty());
    }

    private static Optional<Integer> unitsLine(Resources requested) {
        return IntStream.range(0, requested.getDevicesCount())
                .filter(at -> requested.getDevices(at).getUnits() > 0)
                .boxed()
                .findFirst();
    }

    private List<Variant> variants(Resources requested) {
        Resources.Builder named = requested.toBuilder();
        for (DeviceRequest.Builder line : named.getDevicesBuilderList()) {
            List<String> members = ofClass(line.getDeviceClass());
            if (!line.getDeviceClass().isEmpty() && members.isEmpty()) {
                return List.of();
            }
            line.addAllModels(members).clearDeviceClass();
        }
        Resources byModel = named.build();
        return unitsLine(requested)
                .map(at -> options(byModel.getDevices(at)).stream()
                        .map(option -> new Variant(option.model(), counted(byModel, at, option)))
                        .toList())
                .orElseGet(() -> List.of(new Variant("", byModel)));
    }

    private List<String> ofClass(String name) {
        return models.stream()
                .filter(model -> model.getClassesList().contains(name))
                .map(AcceleratorModel::getModel)
                .toList();
    }

    private static Resources counted(Resources requested, int at, Option option) {
        DeviceRequest line = requested.getDevices(at).toBuilder()
                .clearUnits()
                .clearPrecision()
                .clearModels()
                .setModel(option.model())
                .setCount(option.count())
                .build();
        return requested.toBuilder().setDevices(at, line).build();
    }

    private List<Option> options(DeviceRequest line) {
        return models.stream()
                .filter(model -> named(line, model.getModel()))
                .flatMap(model -> model.getUnitsList().stream()
                        .filter(units -> units.getPrecision().equals(line.getPrecision()))
                        .map(units -> option(model.getModel(), line.getUnits(), units)))
                .filter(option -> option.count() <= JobLimits.DEVICES_PER_TASK_MAX)
                .sorted(Comparator.comparingLong(Option::wasted).thenComparingInt(Option::count))
                .toList();
    }

    private static boolean named(DeviceRequest line, String model) {
        boolean any = line.getModel().isEmpty() && line.getModelsCount() == 0;
        return any || line.getModel().equals(model) || line.getModelsList().contains(model);
    }

    private static Option option(String model, long requested, PrecisionUnits units) {
        long count = Math.min((requested - 1) / units.getUnits() + 1, JobLimits.DEVICES_PER_TASK_MAX + 1L);
        return new Option(model, (int) count, count * units.getUnits() - requested);
    }
}
