#!/bin/sh
# Two ranks have a GPU each, and share the job's QPU. The plug-in "qpus" beside this file sets QPU_DEVICE.
#SBATCH --nodes=1 --ntasks=2 --gres=gpu:2,qpu:1 --output=hybrid.out
srun --gpus-per-task=1 sh -c 'echo "rank $SLURM_PROCID: $SURESTATE_GPU_IDS, QPU $SURESTATE_QPU_IDS at $QPU_DEVICE"' | sort
