package io.surestate.scheduler.classify;

import com.google.common.collect.ImmutableSet;
import io.surestate.api.v1.JobType;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lists what known programs, launchers, modules and images are for. Names are in lower case, without their directory.
 */
final class Programs {
    private static final int NAME_CHARS_MAX = 128;

    /** The arguments of these commands say nothing about the job's work. */
    static final Set<String> HOUSEKEEPING = words("""
            echo printf cd pushd popd mkdir rmdir rm cp mv ln ls cat tee touch chmod chown source . set unset shopt ulimit
            umask trap exit return wait kill date hostname pwd uname which type test [ [[ : for case function fi done esac }
            read grep egrep sed awk cut tr head tail sort wc find du df free lscpu nvidia-smi nvcc gcc g++ gfortran icc make
            cmake pip pip3 apt apt-get yum apk git rsync scp ssh scontrol squeue sacct sbatch scancel sleep printenv log
            activate deactivate cleanup virtualenv wandb tar unzip wget curl""");
    /** These commands run a program that their arguments name. */
    static final Set<String> WRAPPERS = words("""
            srun time exec env nohup eval timeout stdbuf numactl taskset nice xvfb-run sudo setsid singularity apptainer
            shifter docker podman podman-hpc enroot crun conda mamba micromamba uv uvx poetry pipenv pixi pdm npx nsys ncu
            nvprof perf valgrind sh bash zsh dash ash tini dumb-init""");

    private static final Set<String> INTERPRETERS =
            words("rscript r julia matlab octave perl ruby node java stata stata-mp sas php ipython");
    static final Set<String> MPI_LAUNCHERS =
            words("mpirun mpiexec mpiexec.hydra mpiexec_mpt orterun prun ibrun aprun jsrun charmrun mpprun mpirun_rsh");
    static final Set<String> TRAINING_LAUNCHERS = words("""
            torchrun torch.distributed.launch torch.distributed.run deepspeed accelerate accelerate.commands.launch
            horovodrun colossalai composer msrun paddle.distributed.launch torchx""");
    static final Set<String> MPI_MODULES = words("""
            mpi openmpi mpich mvapich mvapich2 impi intelmpi intel-mpi cray-mpich hpcx spectrum-mpi mpi4py foss gompi
            parastationmpi""");
    static final Set<String> FRAMEWORKS = words("pytorch torch tensorflow jax keras cudnn nccl horovod mindspore");

    private static final Map<String, JobType> KNOWN = new LinkedHashMap<>();

    static {
        add(JobType.JOB_TYPE_AI_TRAINING, """
                axolotl torchtune tune torchtitan swift-sft verl openrlhf trl nnunetv2_train nnunet_train""");
        add(JobType.JOB_TYPE_INFERENCE, """
                vllm vllm-openai sglang tritonserver text-generation-launcher text-generation-inference
                text-embeddings-router text-embeddings-inference ollama llama-server llama-cli llama.cpp torchserve
                tensorflow_model_server trtllm-serve trtllm-bench trtexec lmdeploy mindie mlserver kserve bentoml lm_eval
                lm-eval lmms_eval lighteval whisper whisperx colabfold_batch run_alphafold.py run_alphafold.sh alphafold""");
        add(JobType.JOB_TYPE_HPC, """
                gmx gmx_mpi gmx_d mdrun mdrun_mpi gromacs lmp lmp_mpi lmp_serial lammps namd namd2 namd3 pmemd pmemd.mpi
                pmemd.cuda sander amber charmm vasp vasp_std vasp_gam vasp_ncl pw.x ph.x cp.x neb.x quantumespresso
                quantum-espresso qe cp2k cp2k.psmp cp2k.popt abinit siesta castep castep.mpi gpaw nwchem orca g09 g16
                gaussian psi4 qchem molpro wrf wrf.exe real.exe cesm.exe openfoam simplefoam pimplefoam icofoam interfoam
                foamrun su2_cfd fluent starccm+ abaqus ansys comsol ls-dyna nek5000 nrniv openmc athena gadget2 gadget4 xhpl hpl
                xhpcg hpcg osu_latency osu_bw osu_allreduce imb-mpi1 all_reduce_perf all_gather_perf alltoall_perf
                nccl-tests nccom-test""");
        add(JobType.JOB_TYPE_SERVICE, """
                jupyter jupyter-lab jupyter-notebook jupyterlab jupyterhub jupyter-server tensorboard code-server rserver
                rstudio nginx httpd caddy haproxy redis-server memcached mysqld mongod gunicorn uvicorn http.server
                streamlit sshd vncserver grafana prometheus pvserver""");
        add(JobType.JOB_TYPE_BATCH, """
                nextflow snakemake cromwell cwltool bwa bwa-mem2 bowtie bowtie2 hisat2 star minimap2 samtools bcftools
                bedtools vcftools gatk picard plink plink2 fastqc multiqc fastp trimmomatic trim_galore cutadapt salmon
                kallisto cellranger spaceranger hmmscan blastn blastp blastx makeblastdb diamond hmmsearch mafft iqtree iqtree2 raxml spades.py
                trinity kraken2 qiime busco fasterq-dump fastq-dump ffmpeg blender spark-submit pytest playwright jmeter k6
                mvn gradle flyway liquibase alembic psql pg_dump mysqldump kubectl dbt nbconvert papermill""");
    }

    private Programs() {}

    /** Normalizes a word to the spelling of the tables. */
    static String name(String word) {
        int start = word.lastIndexOf('/') + 1;
        return word.substring(start, Math.min(word.length(), start + NAME_CHARS_MAX))
                .toLowerCase(Locale.ROOT);
    }

    static Optional<JobType> typeOf(String name) {
        return Optional.ofNullable(KNOWN.get(name));
    }

    static boolean isPython(String word) {
        String name = name(word);
        return name.startsWith("python") && !name.endsWith(".py");
    }

    static boolean isInterpreter(String name) {
        return isPython(name) || INTERPRETERS.contains(name);
    }

    static Set<String> words(String text) {
        return ImmutableSet.copyOf(text.strip().split("\\s+"));
    }

    private static void add(JobType type, String names) {
        words(names).forEach(name -> KNOWN.put(name, type));
    }
}
