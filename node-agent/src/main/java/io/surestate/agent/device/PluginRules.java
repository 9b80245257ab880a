package io.surestate.agent.device;

import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Label;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the variables and files that a plug-in gives its devices. Pure. */
final class PluginRules {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,63}");
    private static final Pattern VALUE =
            Pattern.compile("[^,\\p{Cntrl}]{1," + NodeLimits.DEVICE_VARIABLE_CHARS_MAX + "}");

    /** Surestate sets these itself, or they decide which programs and libraries every task runs. */
    private static final Pattern RESERVED = Pattern.compile(
            "(SURESTATE_|SSCTL|SLURM|SRUN_|SBATCH_|PMIX?_|OMPI_|PRTE_|HYDRA_|I_MPI_|PET_|JAX_|MASTER_|CUDA_MPS_|LD_|PERL|PYTHON).*"
                    + "|(CUDA|NVIDIA|ROCR|ASCEND|ASCEND_RT)_VISIBLE_DEVICES|CUDA_DEVICE_ORDER"
                    + "|(LOCAL_|GROUP_|NODE_)?(RANK|WORLD_SIZE)|RANK_?TABLE_?FILE|JOB_COMPLETION_INDEX"
                    + "|PATH|HOME|LANG|USER|LOGNAME|TMPDIR|CLASSPATH");

    private PluginRules() {}

    /** Returns the first problem of a device's variables. */
    static Optional<String> envProblem(Device device) {
        String field = "devices[" + device.getOrdinal() + "].env";
        if (device.getEnvCount() > NodeLimits.VARIABLES_PER_DEVICE_MAX) {
            return Optional.of(Names.message(
                    field,
                    Integer.toString(device.getEnvCount()),
                    "at most " + NodeLimits.VARIABLES_PER_DEVICE_MAX + " variables"));
        }
        Set<String> seen = new HashSet<>();
        for (Label variable : device.getEnvList()) {
            String name = variable.getKey();
            if (!NAME.matcher(name).matches() || !seen.add(name)) {
                return Optional.of(
                        Names.message(field, name, "a name of at most 64 letters, digits and underscores, each once"));
            }
            if (RESERVED.matcher(name).matches()) {
                return Optional.of(Names.message(field, name, "a name that Surestate does not reserve"));
            }
            if (!VALUE.matcher(variable.getValue()).matches()) {
                return Optional.of(Names.message(
                        field + "." + name,
                        variable.getValue(),
                        "1 to " + NodeLimits.DEVICE_VARIABLE_CHARS_MAX
                                + " characters without commas or control characters"));
            }
        }
        return Optional.empty();
    }

    /** Returns the first problem of a device's files. It is no reason to withhold the device, since releases accepted any text. */
    static Optional<String> fileProblem(Device device) {
        return device.getFilesList().stream()
                .filter(file -> !isPath(file))
                .findFirst()
                .map(file -> Names.message("devices[" + device.getOrdinal() + "].files", file, "an absolute path"));
    }

    static Device withValidFiles(Device device) {
        return device.toBuilder()
                .clearFiles()
                .addAllFiles(device.getFilesList().stream()
                        .filter(PluginRules::isPath)
                        .toList())
                .build();
    }

    private static boolean isPath(String file) {
        return file.matches("/\\P{Cntrl}{1,4094}");
    }
}
