# shellcheck shell=bash
# Batch scripts and their steps find variables and write files. The script ../record explains the functions.

cat >train.sh <<'END'
#!/bin/bash
#SBATCH -J train -N2 --ntasks-per-node=2 --gpus-per-task=1 --mem=1G -t 10
#SBATCH -o logs/%x.out -e logs/%x.err
env >script.env
echo "arguments: $*"
echo warning >&2
scontrol show hostnames >hosts
srun sh -c 'env >task-$SLURM_PROCID.env'
srun -l printenv SLURM_LOCALID | sort >labels
echo input | srun -n2 cat >inputs
srun -n2 -o 'rank-%t.out' printenv SLURM_PROCID
srun -K sh -c 'test $SLURM_PROCID != 3 || exit 7' 2>/dev/null
echo "step: $?"
END
succeeds 'EXPORTED=yes HF_TOKEN=secret sbatch -W train.sh one "two words"'
text 'cat logs/train.out logs/train.err'
variables 'cat script.env'
variables 'cat task-0.env'
variables 'cat task-3.env'
text 'grep -c -e ^HF_TOKEN= -e ^RANK= -e ^MASTER_ADDR= script.env || true'
text 'cat hosts labels inputs rank-0.out rank-1.out'

# A step of one task starts without a JVM, unless it has an option such as --time.
cat >single.sh <<'END'
#!/bin/bash
#SBATCH -w n1 -c2 --mem=1G
srun env >short.env
srun --time=5 env >long.env
touch a b c
srun -u ls a b c >unbuffered
srun -u --time=5 ls a b c >>unbuffered
srun sh -c 'exit 4'
echo $? >codes
srun no-such-program
echo $? >>codes
umask >limits
srun sh -c 'ulimit -Sn' >>limits
END
succeeds '(umask 027; ulimit -Sn 512; sbatch -W single.sh)'
variables 'cat short.env'
variables 'cat long.env'
text 'cat unbuffered'
text 'cat codes limits'
text 'stat -c "%n %a" slurm-*.out | sed -E "s/-[0-9]+/-ID/"'

succeeds 'sbatch -W -w n1 -a 2-4:2 -o "array-%3a.out" --wrap "env >array-\$SLURM_ARRAY_TASK_ID.env"'
variables 'grep ARRAY array-4.env'
text 'ls array-*.out'
succeeds 'echo old >kept; sbatch -W -o kept --open-mode=append --wrap "echo new"'
text 'cat kept'
succeeds 'mkdir sub; sbatch -W -D sub -o where --wrap "pwd; echo \$SLURM_SUBMIT_DIR"'
text 'cat sub/where'
succeeds 'LEFT=out sbatch -W --export=ONE=1 -o exported --wrap "echo \$ONE \${LEFT-unset}; export TWO=2; srun printenv TWO"'
text 'cat exported'
succeeds 'printf "#!/bin/sh\n#SBATCH -o piped\necho from a pipe\n" | sbatch -W'
text 'cat piped'

cat >heterogeneous.sh <<'END'
#!/bin/bash
#SBATCH -n1 -w n1 -o het.out
#SBATCH hetjob
#SBATCH -n2 -w n2
env >het.env
srun echo first : echo second | sort
END
succeeds 'sbatch -W heterogeneous.sh'
variables 'grep HET het.env'
text 'cat het.out'

text 'srun -N2 -l printenv SURESTATE_NODE | sort'
text 'echo piped | srun cat'
variables 'srun -w n2 --gres=gpu:2 env'
fails 'srun sh -c "exit 5"'
text 'salloc -N2 srun printenv SLURM_NODEID | sort'

# One task of Open MPI runs behind a wrapper, where srun cannot recognize it.
cat >solver.c <<'END'
int MPI_Init(int *, char ***), MPI_Finalize(void), puts(const char *);
int main(void) { MPI_Init(0, 0); puts("solved"); return MPI_Finalize(); }
END
printf '#!/bin/sh\nexec ./solver\n' >wrapper
chmod +x wrapper
succeeds 'cc -o solver solver.c -l:libmpi.so.40'
text 'sbatch -QW -o mpi.out -e mpi.err --wrap "srun -n1 ./wrapper && srun -n1 --mpi=none ./wrapper" && cat mpi.out'

# After its start-up, a driver makes no progress but the tables that it prints while it polls, for longer than its stall timeout.
cat >driver.sh <<'END'
#!/bin/bash
#SBATCH --stall-timeout=30s -o driver.out
touch "$SURESTATE_PROGRESS_FILE"
while ((SECONDS < 45)); do squeue; sleep 1; done
END
succeeds 'sbatch -W driver.sh'
