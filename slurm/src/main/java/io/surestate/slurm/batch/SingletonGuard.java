package io.surestate.slurm.batch;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Supplies the variables on which an MPI library without its launcher fails, instead of running each task as rank 0 of 1. */
public final class SingletonGuard {
    /** This is a value of {@code PMI_FD} that is no open file. */
    public static final String NO_PMI_SOCKET = "999999";

    private SingletonGuard() {}

    /** An mpirun within the task still works. */
    public static SortedMap<String, String> variables(int step) {
        return new TreeMap<>(Map.of(
                // This is for MPICH, unless a PMI server replaces it.
                "PMI_FD",
                NO_PMI_SOCKET,
                // This is for Open MPI 4.
                "SLURM_STEP_ID",
                Integer.toString(step),
                // This is for Open MPI 5, whose PMIx client refuses a namespace without a rank.
                "PMIX_NAMESPACE",
                "none",
                // MPICH would refuse to choose between PMI and PMIx.
                "MPIR_CVAR_PMI_VERSION",
                "1"));
    }
}
