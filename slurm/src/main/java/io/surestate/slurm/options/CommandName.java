package io.surestate.slurm.options;

/** Names Slurm's commands. */
public enum CommandName {
    SACCT,
    SACCTMGR,
    SALLOC,
    SBATCH,
    SCANCEL,
    SCONTROL,
    SDIAG,
    SEFF,
    SINFO,
    SQUEUE,
    SREPORT,
    SRUN,
    SSHARE,
    SSTAT
}
