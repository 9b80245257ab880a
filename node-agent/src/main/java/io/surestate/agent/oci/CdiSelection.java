package io.surestate.agent.oci;

import io.surestate.agent.environment.GrantedDevices;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Chooses the entries of CDI specs that a task gets. */
final class CdiSelection {
    private static final String NVIDIA_GPU = "nvidia.com/gpu";

    /** The GPU Operator's spec for its own pods. Its one device also has the files that configure MIG. */
    private static final String NVIDIA_MANAGEMENT = "management." + NVIDIA_GPU;

    /** The specs of NVIDIA's DRA driver for compute domains have this vendor. They are for its IMEX daemons and for pods with a claim. */
    static final String NVIDIA_COMPUTE_DOMAIN = "k8s.compute-domain.nvidia.com/";

    /** The specs of its half for GPUs have this vendor. They have the settings of pods' claims, and hooks in the kubelet's directory. */
    private static final String NVIDIA_CLAIMS = "k8s.gpu.nvidia.com/";

    /** Each has the one device {@code all}, which gives access to no GPU by itself. */
    private static final Pattern GPU_DIRECT = Pattern.compile("(.*\\.)?nvidia\\.com/(gds|gdrcopy)");

    private CdiSelection() {}

    /** The entries of the task's devices: by name, which vendors make the UUID, or by a device file. */
    static List<CdiSpecs.Entry> ofDevices(List<CdiSpecs.Entry> entries, GrantedDevices granted) {
        return entries.stream()
                .filter(entry -> isForTasks(entry.kind()))
                .filter(entry -> isAmong(entry, granted))
                .toList();
    }

    private static boolean isForTasks(String kind) {
        return !kind.equals(NVIDIA_MANAGEMENT)
                && !kind.startsWith(NVIDIA_CLAIMS)
                && !kind.startsWith(NVIDIA_COMPUTE_DOMAIN);
    }

    /** Never an entry that includes another task's device. */
    private static boolean isAmong(CdiSpecs.Entry entry, GrantedDevices granted) {
        List<String> files = entry.own().deviceFiles();
        return files.stream().noneMatch(granted.deniedFiles()::contains)
                && granted.visible().stream()
                        .anyMatch(device ->
                                (!entry.name().isEmpty() && entry.name().equals(device.getHardwareId()))
                                        || device.getFilesList().stream().anyMatch(files::contains));
    }

    /**
     * The entries whose common edits have NVIDIA's driver. These are the same for every GPU, so they also serve one that no
     * spec lists, such as a new MIG instance.
     */
    static List<CdiSpecs.Entry> withNvidiaDriver(List<CdiSpecs.Entry> entries) {
        return entries.stream()
                .filter(entry ->
                        entry.kind().endsWith(NVIDIA_GPU) && entry.common().hasMounts())
                .sorted(Comparator.comparing(entry -> entry.kind().equals(NVIDIA_MANAGEMENT)))
                .toList();
    }

    /** The entries that bring NVIDIA's driver for their own GPU only, as some hand-written specs do. */
    static List<CdiSpecs.Entry> withOwnNvidiaDriver(List<CdiSpecs.Entry> entries) {
        return entries.stream()
                .filter(entry ->
                        entry.kind().endsWith(NVIDIA_GPU) && !entry.kind().equals(NVIDIA_MANAGEMENT))
                .filter(entry -> entry.own().hasMounts())
                .toList();
    }

    static List<CdiSpecs.Entry> gpuDirect(List<CdiSpecs.Entry> entries) {
        return entries.stream()
                .filter(entry -> GPU_DIRECT.matcher(entry.kind()).matches())
                .toList();
    }

    /** Why no container would start with this entry; empty = one would. */
    static Optional<String> outdated(CdiSpecs.Entry entry) {
        return entry.common()
                .missingFile()
                .or(entry.own()::missingFile)
                .map(path -> "the CDI spec " + entry.file()
                        + (path.isEmpty()
                                ? " has a mount or hook without a path"
                                : " names " + path + ", which is missing"));
    }
}
