package io.surestate.manifest.dialect;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobManifest;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ShortResources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Expands a job without {@code groups} into one with the group {@code main}. */
final class ShortForm {
    /** The keys of a job that a service sets for its replicas. */
    static final Set<String> NOT_IN_TEMPLATE = Set.of("name", "tenant");

    private static final int WHOLE_MILLI = 1_000;

    private ShortForm() {}

    /** Whether a field is written like a job file. */
    static boolean isTemplate(FieldDescriptor field) {
        return field.getContainingType().equals(Service.getDescriptor())
                && field.getNumber() == Service.TEMPLATE_FIELD_NUMBER;
    }

    /**
     * The template of a service, with its maps sorted as the reader sorts them. It is stored as given, so what is printed must read
     * back as the same version.
     */
    static JobSpec template(String errorPrefix, JobManifest manifest) {
        JobSpec given = expand(errorPrefix, manifest).getSpec();
        JobSpec.Builder sorted = given.toBuilder()
                .clearLabels()
                .addAllLabels(given.getLabelsList().stream()
                        .sorted(Comparator.comparing(Label::getKey))
                        .toList());
        for (TaskGroup.Builder group : sorted.getGroupsBuilderList()) {
            List<EnvVar> env = group.getEnvList().stream()
                    .sorted(Comparator.comparing(EnvVar::getName))
                    .toList();
            group.clearEnv().addAllEnv(env);
        }
        return sorted.build();
    }

    static Job expand(String errorPrefix, JobManifest manifest) {
        Job.Builder job = manifest.getJob().toBuilder();
        TaskGroup.Builder main =
                manifest.getMain().toBuilder().setCount(manifest.getCount()).addAllCommand(manifest.getCommandList());
        if (manifest.hasResources()) {
            main.setResources(resources(errorPrefix, manifest.getResources()));
        }
        if (job.getSpec().getGroupsCount() > 0) {
            job.getSpecBuilder().getGroupsBuilderList().stream()
                    .filter(group -> group.getUpload().isEmpty())
                    .forEach(group -> group.setUpload(main.getUpload()));
            if (main.hasSetup()) {
                job.getSpecBuilder().getGroupsBuilderList().stream()
                        .filter(group -> !group.hasSetup())
                        .forEach(group -> group.setSetup(main.getSetup()));
            }
            main.clearUpload().clearSetup();
        }
        Optional<FieldDescriptor> groupKey =
                main.getAllFields().keySet().stream().findFirst();
        if (groupKey.isPresent()) {
            if (job.getSpec().getGroupsCount() > 0) {
                throw new ManifestException(
                        errorPrefix + groupKey.get().getJsonName() + ": beside groups (expected: inside a group)");
            }
            Topology topology = job.getSpec().getTopology();
            if (!topology.getSpread().isEmpty() || topology.getSliceTasks() != 0) {
                // Only a group can have these.
                main.setTopology(topology);
                job.getSpecBuilder().clearTopology();
            }
            job.getSpecBuilder()
                    .addGroups(main.setName("main").setCount(manifest.hasCount() ? manifest.getCount() : 1));
        }
        if (!manifest.getFramework().isEmpty()) {
            FrameworkDefaults.apply(manifest.getFramework().strip().toLowerCase(Locale.ROOT), job.getSpecBuilder());
        }

        return job.build();
    }

    private static Resources resources(String errorPrefix, ShortResources given) {
        Resources.Builder resources = given.getAmounts().toBuilder();
        given.getAllFields().forEach((field, value) -> {
            if (value instanceof Number number) {
                resources.addDevices(devices(errorPrefix + "resources." + field.getName(), number.doubleValue())
                        .setKind(DeviceKind.valueOf(
                                "DEVICE_KIND_" + field.getName().toUpperCase(Locale.ROOT))));
            }
        });
        return resources.build();
    }

    private static DeviceRequest.Builder devices(String field, double number) {
        if (number == (int) number) {
            return DeviceRequest.newBuilder().setCount((int) number);
        }
        if (number == Math.rint(number)) {
            throw new ManifestException(field + ": " + String.format(Locale.ROOT, "%.0f", number)
                    + " (expected: no more devices than a node has)");
        }
        if (number < 1.0 / WHOLE_MILLI || number > 1) {
            throw new ManifestException(
                    field + ": " + number + " (expected: a whole number, or a share of one from 0.001)");
        }
        return DeviceRequest.newBuilder().setCount(1).setShareMilli((int) Math.round(number * WHOLE_MILLI));
    }
}
