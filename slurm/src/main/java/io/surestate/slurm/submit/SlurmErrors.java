package io.surestate.slurm.submit;

import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.SurestateException;
import io.surestate.command.CliException;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.InputVariables;
import io.surestate.slurm.batch.TemporaryDisk;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** Gives the errors of sbatch, srun and salloc the words and exit codes by which scripts recognize them under Slurm. */
public final class SlurmErrors {
    private SlurmErrors() {}

    /** Runs a command, whose own errors get the exit code of {@code SLURM_EXIT_ERROR}. */
    public static int withExitCode(Map<String, String> environment, IntSupplier command) {
        try {
            return command.getAsInt();
        } catch (CliException failure) {
            throw InputVariables.exitCode(environment, "SLURM_EXIT_ERROR")
                    .map(code ->
                            new CliException(code, String.valueOf(failure.getMessage())).inSlurm(failure.slurmPhrase()))
                    .orElse(failure);
        }
    }

    /** Returns what to throw for a submission that the servers have refused. */
    static RuntimeException ofSubmission(
            SurestateException refused, String command, SlurmOptions options, TaskGroup group, ClusterQueries cluster) {
        if (refused.code() != ErrorCode.ERROR_CODE_UNSATISFIABLE) {
            return refused;
        }
        return CliException.refused(
                        ErrorCodes.shortName(refused.code()) + ": " + ErrorCodes.withoutAllowFuture(refused.detail()))
                .inSlurm(failedSubmission(command) + cause(options, group, cluster));
    }

    /** Returns the words before the cause for which this command could not submit its job. */
    public static String failedSubmission(String command) {
        return switch (command) {
            case "sbatch" -> "Batch job submission failed: ";
            case "salloc" -> "Job submit/allocate failed: ";
            default -> "Unable to allocate resources: ";
        };
    }

    private static String cause(SlurmOptions options, TaskGroup group, ClusterQueries cluster) {
        Map<String, NodeSpec> nodes = cluster.hardware();
        if (!nodes.keySet().containsAll(options.hosts(JobOption.NODELIST))) {
            return "Invalid node name specified";
        }
        if (Stream.of(options.get(JobOption.CONSTRAINT).orElse("").split("[&|,()\\[\\]]", -1))
                .anyMatch(feature -> feature.matches("[\\w.-]+") && !exists(feature, nodes.values()))) {
            return "Invalid feature specification";
        }
        if (group.getResources().getCountablesList().stream()
                .anyMatch(wanted ->
                        wanted.getName().startsWith("licenses/") && !cluster.hasConsumable(wanted.getName()))) {
            return "Invalid license specification";
        }
        if (nodes.values().stream().mapToLong(TemporaryDisk::largestBytes).max().orElse(0)
                < group.getResources().getStorageBytes()) {
            return "Temporary disk specification can not be satisfied";
        }
        return group.getCount() > nodes.size()
                ? "Node count specification invalid"
                : "Requested node configuration is not available";
    }

    private static boolean exists(String feature, Collection<NodeSpec> nodes) {
        String lower = feature.toLowerCase(Locale.ROOT);
        return nodes.stream()
                .anyMatch(node -> node.getLabelsList().stream()
                                .anyMatch(label -> label.getKey().equals(feature))
                        || node.getDevicesList().stream()
                                .anyMatch(device -> device.getModel()
                                        .toLowerCase(Locale.ROOT)
                                        .contains(lower)));
    }
}
