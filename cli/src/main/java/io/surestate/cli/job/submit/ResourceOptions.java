package io.surestate.cli.job.submit;

import io.surestate.api.CpuFrequency;
import io.surestate.api.Names;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.DeviceRequestOrBuilder;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SharedVolume;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.command.output.AutoSizeText;
import io.surestate.command.script.CpuFrequencies;
import io.surestate.command.script.Gres;
import io.surestate.manifest.Quantity;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;
import picocli.CommandLine.Option;

/** Options for the resource requests of tasks. */
final class ResourceOptions {
    private static final int WHOLE = 1_000;

    @Option(
            names = "--cpu",
            paramLabel = "CORES",
            description =
                    "Per task, such as 2 or 500m, or auto to learn it. Default: its GPUs' share of the node, or 100m and the idle time of that core.")
    private Optional<String> cpu = Optional.empty();

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            description =
                    "Per task, such as 8Gi, or auto to learn it. Default: its GPUs' share of the node, or up to 1Gi for each core.")
    private Optional<String> memory = Optional.empty();

    @Option(names = "--mem", paramLabel = "SIZE", description = "Like --memory, in Slurm's units, where 8G is 8Gi.")
    private Optional<String> mem = Optional.empty();

    @Option(
            names = "--auto-size",
            paramLabel = "AMOUNTS",
            description =
                    "Use what jobs of its kind have needed, up to the request: any of memory,cpu,share; or none. Default: the tenant's setting.")
    private Optional<String> autoSize = Optional.empty();

    @Option(names = "--gpus", paramLabel = "N", description = "GPUs per task. Default: 0.")
    private Optional<Integer> gpus = Optional.empty();

    @Option(
            names = "--gres",
            paramLabel = "NAME[:TYPE]:N",
            description = "Devices or consumable resources per task in Slurm's form, such as gpu:2 or gpu:a100:8.")
    private Optional<String> gres = Optional.empty();

    @Option(
            names = "--gpu-model",
            paramLabel = "MODEL",
            split = ",",
            description = "Only GPUs of this model, or any of several: A100,H100.")
    private List<String> gpuModels = List.of();

    @Option(
            names = "--gpu-class",
            paramLabel = "CLASS",
            description = "Only GPUs of models of this class: ssctl units list.")
    private String gpuClass = "";

    @Option(
            names = "--gpu-share",
            paramLabel = "SHARE",
            description = "Share of each GPU, such as 500m. Default: all of it.")
    private String gpuShare = "";

    @Option(
            names = "--gpu-link",
            paramLabel = "RATE",
            description = "Minimum link bandwidth between each pair of GPUs, such as 400Gbps.")
    private String gpuLink = "";

    @Option(
            names = "--power-cap",
            paramLabel = "WATTS",
            description = "Power cap of each GPU, or of a task's cores if it has none, such as 400W.")
    private Optional<String> powerCap = Optional.empty();

    @Option(
            names = "--power-min",
            paramLabel = "WATTS",
            description = "How far a power budget may lower that cap. Default: not at all.")
    private Optional<String> powerMin = Optional.empty();

    @Option(
            names = "--cpu-freq",
            paramLabel = "FREQUENCY",
            description = "Highest frequency of a task's whole cores: low, medium, high, or such as 2.4GHz.")
    private Optional<String> cpuFrequency = Optional.empty();

    @Option(
            names = "--storage",
            paramLabel = "SIZE",
            description =
                    "Space per task on one local disk, in $SURESTATE_STORAGE_DIR where the operator has named disks.")
    private Optional<String> storage = Optional.empty();

    @Option(
            names = "--pooled-memory",
            paramLabel = "SIZE",
            description = "Memory per task from the fabric pool of its node.")
    private Optional<String> pooledMemory = Optional.empty();

    @Option(
            names = "--pooled-storage",
            paramLabel = "SIZE",
            description = "Storage per task from the fabric pool of its node.")
    private Optional<String> pooledStorage = Optional.empty();

    @Option(
            names = "--expansion-memory",
            paramLabel = "SIZE",
            description = "Memory per task from NUMA nodes without CPUs, in addition to --memory.")
    private Optional<String> expansionMemory = Optional.empty();

    @Option(names = "--network", paramLabel = "RATE", description = "NIC bandwidth per task, such as 100Gbps.")
    private String network = "";

    @Option(
            names = "--consumable",
            paramLabel = "NAME=N",
            description =
                    "Request a consumable resource of the cluster or a node, such as licenses/ansys=2; may be repeated.")
    private Map<String, Long> consumables = new TreeMap<>();

    /** Applies cores, memory and the number of devices. */
    void applySize(TaskGroup.Builder group) {
        cpu.ifPresent(any -> group.getResourcesBuilder().clearCpuBurst());
        millicores().ifPresent(amount -> group.getResourcesBuilder().setCpuMillicores(amount));
        memoryBytes().ifPresent(amount -> group.getResourcesBuilder().setMemoryBytes(amount));
        List<Gres> generic = gres.map(text -> Gres.parse("--gres", text)).orElse(List.of());
        if (generic.stream().anyMatch(Gres::isGpu)) {
            if (gpus.isPresent()) {
                throw CliException.usage("--gpus, --gres: both request GPUs (expected: one of them)");
            }
            setGpus(group.getResourcesBuilder(), 0);
        }
        generic.forEach(resource -> resource.addTo(group));
        gpus.ifPresent(count -> setGpus(group.getResourcesBuilder(), count));
    }

    /** The counterpart of {@link #applySize} for an sbatch script. */
    void addTo(SlurmOptions options) {
        millicores()
                .ifPresent(amount ->
                        options.put(JobOption.CPUS_PER_TASK, Integer.toString(Values.divideUp(amount, WHOLE))));
        memoryBytes()
                .ifPresent(bytes -> options.put(JobOption.MEM, Values.divideUp(bytes, (int) Values.MEBIBYTE) + "M"));
        gpus.ifPresent(count -> options.put(JobOption.GPUS_PER_TASK, count.toString()));
        gres.ifPresent(text -> options.put(JobOption.GRES, text));
    }

    private Optional<Long> millicores() {
        return cpu.filter(text -> !isAuto(text)).map(text -> quantity(Quantity::cpuMillicores, "--cpu", text));
    }

    private Optional<Long> memoryBytes() {
        if (memory.isPresent() && mem.isPresent()) {
            throw CliException.usage("--memory, --mem: both given (expected: one of them)");
        }
        return memory.filter(text -> !isAuto(text))
                .map(text -> bytes("--memory", text))
                .or(() -> mem.map(ResourceOptions::slurmBytes));
    }

    /** A bare number is mebibytes to Slurm and bytes to {@code --memory}, and zero is all or nothing. */
    private static long slurmBytes(String text) {
        long bytes = Values.bytes("--mem", text);
        if (bytes == 0) {
            throw Values.bad("--mem", text, "a size, or --exclusive for all memory of a node");
        }
        if (text.matches("[0-9.]+")) {
            throw Values.bad("--mem", text, "a unit, as in " + text + "M or " + text + "G");
        }
        return bytes;
    }

    static SharedVolume sharedVolume(String text) {
        int colon = text.indexOf(':');
        if (colon < 1) {
            throw Values.bad("--shared-volume", text, "POOL:SIZE, such as nfs-0:2Ti");
        }
        return SharedVolume.newBuilder()
                .setPool(text.substring(0, colon))
                .setBytes(bytes("--shared-volume", text.substring(colon + 1)))
                .build();
    }

    private static long bytes(String option, String text) {
        return quantity(Quantity::memoryBytes, option, text);
    }

    /** Keeps the model and share of an earlier request. */
    private static void setGpus(Resources.Builder resources, int count) {
        List<DeviceRequest> earlier = List.copyOf(resources.getDevicesList());
        resources
                .clearDevices()
                .addAllDevices(
                        earlier.stream().filter(request -> !isGpu(request)).toList());
        if (count != 0) {
            resources.addDevices(earlier.stream()
                    .filter(ResourceOptions::isGpu)
                    .findFirst()
                    .map(DeviceRequest::toBuilder)
                    .orElseGet(() -> DeviceRequest.newBuilder()
                            .setKind(DeviceKind.DEVICE_KIND_GPU)
                            .setShareMilli(WHOLE))
                    .setCount(count));
        }
    }

    private static boolean isGpu(DeviceRequestOrBuilder request) {
        return request.getKind() == DeviceKind.DEVICE_KIND_GPU;
    }

    /** Applies what {@link #applySize} does not. */
    void applyDetails(TaskGroup.Builder group) {
        applyAuto(group);
        powerCap.ifPresent(
                text -> group.getResourcesBuilder().getPowerBuilder().setMaxWatts(watts("--power-cap", text)));
        powerMin.ifPresent(
                text -> group.getResourcesBuilder().getPowerBuilder().setMinWatts(watts("--power-min", text)));
        cpuFrequency.ifPresent(text -> group.getResourcesBuilder().setCpuFrequency(frequency(text)));
        expansionMemory.ifPresent(
                text -> group.getResourcesBuilder().setExpansionMemoryBytes(bytes("--expansion-memory", text)));
        storage.ifPresent(text -> group.getResourcesBuilder().setStorageBytes(bytes("--storage", text)));
        pooledMemory.ifPresent(
                text -> group.getResourcesBuilder().setPooledMemoryBytes(bytes("--pooled-memory", text)));
        pooledStorage.ifPresent(
                text -> group.getResourcesBuilder().setPooledStorageBytes(bytes("--pooled-storage", text)));
        if (!network.isEmpty()) {
            group.getResourcesBuilder()
                    .setNetworkBitsPerSecond(quantity(Quantity::bitsPerSecond, "--network", network));
        }
        if (!gpuLink.isEmpty()) {
            group.getResourcesBuilder()
                    .setDeviceLinkBitsPerSecond(quantity(Quantity::bitsPerSecond, "--gpu-link", gpuLink));
        }
        if (!consumables.isEmpty() || gres.isPresent()) {
            mergeConsumables(group.getResourcesBuilder());
        }
        if (group.getResources().getDevicesList().stream().anyMatch(ResourceOptions::isGpu)) {
            group.getResourcesBuilder().getDevicesBuilderList().stream()
                    .filter(ResourceOptions::isGpu)
                    .forEach(this::describeGpus);
        } else if (!gpuModels.isEmpty() || !gpuClass.isEmpty() || !gpuShare.matches("1?")) {
            throw CliException.usage("--gpus: 0 (expected: 1 or more with --gpu-model, --gpu-class or --gpu-share)");
        }
    }

    /** Zero would read as absent. */
    private static long watts(String option, String text) {
        long watts = quantity(Quantity::watts, option, text);
        if (watts == 0) {
            throw CliException.usage(Names.message(option, text, "1W or more"));
        }
        return watts;
    }

    private static String frequency(String text) {
        String frequency = CpuFrequencies.ofSlurm(text).orElse(text);
        CpuFrequency.problem("--cpu-freq", frequency).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        return frequency;
    }

    private void applyAuto(TaskGroup.Builder group) {
        autoSize.ifPresent(text ->
                group.getResourcesBuilder().clearAuto().addAllAuto(AutoSizeText.parse("--auto-size", text, "none")));
        if (memory.filter(ResourceOptions::isAuto).isPresent()) {
            group.getResourcesBuilder().clearMemoryBytes().addAuto(AutoSize.AUTO_SIZE_MEMORY);
        }
        if (cpu.filter(ResourceOptions::isAuto).isPresent()) {
            group.getResourcesBuilder().clearCpuMillicores().addAuto(AutoSize.AUTO_SIZE_CPU);
        }
    }

    private static boolean isAuto(String amount) {
        return amount.equalsIgnoreCase("auto");
    }

    private void mergeConsumables(Resources.Builder resources) {
        Map<String, Long> requested = new TreeMap<>();
        resources.getCountablesList().forEach(earlier -> requested.put(earlier.getName(), earlier.getAmount()));
        requested.putAll(consumables);
        resources.clearCountables();
        requested.forEach(
                (name, amount) -> resources.addCountablesBuilder().setName(name).setAmount(amount));
    }

    private void describeGpus(DeviceRequest.Builder request) {
        if (!gpuModels.isEmpty() || !gpuClass.isEmpty()) {
            request.clearModel().clearModels().addAllModels(gpuModels).setDeviceClass(gpuClass);
        }
        if (!gpuShare.isEmpty()) {
            long share = quantity(Quantity::shareMilli, "--gpu-share", gpuShare);
            if (share == 0 || share > Integer.MAX_VALUE) {
                throw CliException.usage(
                        "--gpu-share: " + gpuShare + " (expected: a share such as 500m, or 1 for all of it)");
            }
            request.setShareMilli((int) share);
        }
    }

    static long quantity(ToLongBiFunction<String, String> parser, String option, String text) {
        try {
            return parser.applyAsLong(option, text);
        } catch (IllegalArgumentException bad) {
            throw CliException.usage(String.valueOf(bad.getMessage()));
        }
    }
}
