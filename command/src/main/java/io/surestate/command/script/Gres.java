package io.surestate.command.script;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes one of Slurm's generic resources: {@code NAME[:TYPE][:COUNT]}.
 *
 * @param type is empty if any type will do
 */
public record Gres(String name, String type, long count) {
    private static final Pattern FORM =
            Pattern.compile("(?:gres[:/])?([A-Za-z][\\w./-]*)(?::([\\w.+-]+))??(?:[:=]([0-9]{1,9}[kKmMgGtT]?))?");
    private static final Pattern BOUND = Pattern.compile("(?:verbose,)?(?:per_task:([1-9][0-9]{0,3})|single:1)");
    private static final Pattern MIG_PROFILE = Pattern.compile("[0-9]g\\.[0-9]+gb$");
    private static final Map<String, DeviceKind> KINDS = Map.of(
            "gpu",
            DeviceKind.DEVICE_KIND_GPU,
            "npu",
            DeviceKind.DEVICE_KIND_NPU,
            "dpu",
            DeviceKind.DEVICE_KIND_DPU,
            "fpga",
            DeviceKind.DEVICE_KIND_FPGA,
            "qpu",
            DeviceKind.DEVICE_KIND_QPU);

    public static List<Gres> parse(String option, String text) {
        return text.equalsIgnoreCase("none")
                ? List.of()
                : parse(option, text, "", "NAME[:TYPE][:COUNT], such as gpu:2 or gpu:a100:8");
    }

    private static List<Gres> parse(String option, String text, String prefix, String expected) {
        List<Gres> all = new ArrayList<>();
        for (String item : Values.list(text)) {
            Matcher form = FORM.matcher(prefix + item);
            if (!form.matches()) {
                throw Values.bad(option, text, expected);
            }
            String count = Objects.requireNonNullElse(form.group(3), "1");
            Gres gres = new Gres(
                    form.group(1),
                    Objects.requireNonNullElse(form.group(2), ""),
                    count.matches("[0-9]+") ? Long.parseLong(count) : Values.bytes(option, count));
            if (KINDS.containsKey(gres.name)) {
                Values.count(option, count, 0);
            }
            all.add(gres);
        }
        return all;
    }

    /** Parses the {@code [TYPE:]COUNT} of {@code --gpus} and its relatives. */
    public static List<Gres> parseGpus(String option, String text) {
        return parse(option, text, "gpu:", "[TYPE:]COUNT, such as 2 or a100:8");
    }

    /** Returns the GPUs that each task alone sees under this value of {@code --gpu-bind}, if it says so. */
    public static Optional<Integer> boundPerTask(String binding) {
        Matcher bound = BOUND.matcher(binding);
        return bound.matches()
                ? Optional.of(Integer.valueOf(Objects.requireNonNullElse(bound.group(1), "1")))
                : Optional.empty();
    }

    public static int gpus(List<Gres> all) {
        return (int) Math.min(
                Integer.MAX_VALUE,
                all.stream().filter(Gres::isGpu).mapToLong(Gres::count).sum());
    }

    /** Returns whether this is at least one GPU or NPU. */
    public boolean isAccelerator() {
        return count > 0 && (isGpu() || KINDS.get(name) == DeviceKind.DEVICE_KIND_NPU);
    }

    public boolean isGpu() {
        return name.equals("gpu");
    }

    public Gres withCount(long other) {
        return new Gres(name, type, other);
    }

    /** Requests this for each task: as devices, whose type selects the nodes, or else as a consumable resource. */
    public void addTo(TaskGroup.Builder group) {
        if (count == 0) {
            return;
        }
        DeviceKind kind = KINDS.get(name);
        if (kind == null) {
            group.getResourcesBuilder()
                    .addCountablesBuilder()
                    .setName(type.isEmpty() ? name : name + "/" + type)
                    .setAmount(count);
            return;
        }
        DeviceRequest.Builder devices = group.getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(kind)
                .setCount((int) Math.min(count, Integer.MAX_VALUE));
        Matcher profile = MIG_PROFILE.matcher(type);
        if (profile.find()) {
            devices.setPartition(profile.group());
        } else if (!type.isEmpty()) {
            group.addNodeSelector(type);
        }
    }
}
