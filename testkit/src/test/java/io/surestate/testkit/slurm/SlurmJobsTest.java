package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.JobNumbers;
import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.StandInGpus;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.node.DistributedLaunchTest;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slurm's commands, used by an authenticated user whose jobs run sandboxed on two hosts with two cores and GPUs each. */
@Tag("slurm")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlurmJobsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private Optional<TestHosts> hosts = Optional.empty();
    private ClusterLayout layout;
    private ProcessCluster cluster;
    private UserShell shell;
    private Path project;

    @BeforeAll
    void start() throws Exception {
        Optional<String> missing = TestHosts.missing();
        assumeTrue(missing.isEmpty(), missing.orElse(""));
        hosts = Optional.of(TestHosts.open(2));
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        layout = ClusterLayout.of(root.resolve("with space"), 1, TestHosts.HERE)
                .withLongLease()
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        shell = new UserShell(layout, UserShell.publicClassPath(root));
        cluster = ProcessCluster.start(layout);
        String config =
                "discovery: {plugins: ['%s']}\ndrivers: {accounts: {alice: nobody, trusted: root}, mounts: ['%s', '%s']}"
                        .formatted(
                                StandInGpus.plugin(layout.directory(), 2),
                                root,
                                System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", root.toString()));
        for (TestHosts.Host host : hosts.get().all()) {
            cluster.addAgentConfig("n" + host.number(), config);
            cluster.startAgentOn(host, "n" + host.number(), "0-1", "2Gi");
        }
        try (Api api = Api.of(layout)) {
            await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 2);
        }
    }

    @BeforeEach
    void newProject() throws IOException {
        project = Files.setPosixFilePermissions(
                Files.createTempDirectory(root, "project"), PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
        hosts.ifPresent(TestHosts::close);
    }

    /** Returns the standard output of commands in the project's directory. */
    private List<String> run(String principal, String commands) throws Exception {
        TlsFiles files = layout.pki()
                .issue(
                        "CN=" + principal + (principal.equals("boss") ? ",O=admin" : ",OU=research,O=user"),
                        TestPki.valid());
        Files.writeString(
                project.resolve("session"),
                "for c in sbatch srun squeue sacct scancel sinfo scontrol; do eval \"$c() { ssctl slurm $c \\\"\\$@\\\"; }\"; done\n"
                        + commands);
        UserShell.Result result = shell.run(
                "cd '%s'; SSCTL_CA='%s' SSCTL_CERT='%s' SSCTL_KEY='%s' bash -e session >printed || { cat printed *.out; false; }"
                        .formatted(project, files.ca(), files.cert(), files.key()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return Files.readAllLines(project.resolve("printed"));
    }

    private List<String> run(String commands) throws Exception {
        return run("alice", commands);
    }

    private void script(String text) throws IOException {
        Files.writeString(project.resolve("job.sh"), text);
    }

    @Test
    void variablesOfAnyEncodingReachTheScriptAndItsSteps() throws Exception {
        assertThat(run("""
                export SURESTATE_CALLER_FUNCTIONS=$(printf 'TEXT=\\x80\\xbf\\xc0g\\xff\\xc3\\xa9' | base64) SHOW='printf %s "$TEXT" | od -An -tx1'
                sbatch -QW -o bytes.out --wrap 'eval "$SHOW"; srun sh -c "$SHOW"'; cat bytes.out
                srun -Q sh -c "$SHOW"
                """)).hasSize(3).containsOnly(" 80 bf c0 67 ff c3 a9");
    }

    @Test
    @Tag("smoke")
    void theScriptRunsOnceAndSrunStartsTheTasks() throws Exception {
        script("""
    #!/bin/bash -l
    #SBATCH -J "my run" -N 2 --ntasks-per-node=2 --gpus-per-task=1 -o logs/%x.out -e errors.out
    echo "once: $1 $(id -un) $(module) $SLURM_NTASKS ${SSCTL_KEY-no key} ${RANK-no rank}"
    scontrol show hostnames | wc -l
    export LATER=script
    echo input | srun -l sh -c 'echo $SLURM_NODEID/$SLURM_LOCALID $EARLIER $LATER $(cat) $1; echo $SURESTATE_NODE $CUDA_VISIBLE_DEVICES >>gpus' sh @job.sh | sort
    sort -u gpus | grep -vc ,
    srun -K sh -c 'test $SLURM_PROCID = 3 && exit 7; sleep 600'
    echo step: $?
    """);

        assertThat(
                        run(
                                "SURESTATE_CALLER_FUNCTIONS=$(printf %s 'BASH_FUNC_module%%=() { echo loaded; }' | base64) EARLIER=shell sbatch -QW job.sh -h; cat 'logs/my run.out'"))
                .containsExactly(
                        "once: -h nobody loaded 4 no key no rank",
                        "2",
                        "0: 0/0 shell script input @job.sh",
                        "1: 0/1 shell script input @job.sh",
                        "2: 1/0 shell script input @job.sh",
                        "3: 1/1 shell script input @job.sh",
                        "4",
                        "step: 7");
    }

    @Test
    void anExclusiveJobCountsAllCoresAndSrunFindsAProgramInTheSubmitDirectory() throws Exception {
        UserShell.script(project.resolve("local.sh"), "echo $SLURM_CPUS_ON_NODE cores");
        script("#!/bin/bash\n#SBATCH --exclusive -D / -o " + project
                + "/job.out\ncd $SLURM_SUBMIT_DIR\n./local.sh\nsrun local.sh | wc -l\n");

        assertThat(run("sbatch -QW job.sh; cat job.out")).containsExactly("2 cores", "1");
    }

    @Test
    void anAdminFindsTheJobsOfEveryTenantById() throws Exception {
        String id = run("sbatch --parsable -H --wrap true").get(0);

        assertThat(run(
                        "boss",
                        "scontrol hold %1$s; squeue -h -j %1$s -o %%a; scancel %1$s; sacct -nP -j %1$s -o State"
                                .formatted(id)))
                .containsExactly("research", "CANCELLED");
    }

    @Test
    void concurrentStepsGetTheirOwnNodesAndSurviveARestartOfTheServer() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH -N 2 -o job.out -e errors.out
    for step in a b; do
      srun -N1 -n1 sh -c 'echo started >>$SURESTATE_NODE; until test -e go; do sleep 0.1; done; echo done $SURESTATE_NODE' &
    done
    wait
    """);
        String id = run("sbatch --parsable job.sh; until test -e n1 -a -e n2; do sleep 0.1; done")
                .get(0);
        assertThat(run("squeue -h --me -o '%i %t %D %u'; sinfo -h -o '%P %D %t %N %C'"))
                .containsExactly(id + " R 2 alice", "all* 2 mix n[1-2] 2/2/0/4");

        cluster.killServer(0);
        cluster.restartServer(0);
        // Output that is written before the agents notice the broken streams is in transit, and can be lost.
        run("ssctl --timeout 2m job get " + JobNumbers.toUid(id));

        assertThat(run("touch go; ssctl --timeout 2m job wait " + JobNumbers.toUid(id) + "; sort job.out; cat n1 n2"))
                .containsExactly("done n1", "done n2", "started", "started");
    }

    @Test
    void numericIdsChainArraysAndJobs() throws Exception {
        assertThat(run("""
    a=$(sbatch --parsable -H -a 1-3%1 --wrap 'echo $SLURM_ARRAY_JOB_ID $SLURM_ARRAY_TASK_ID')
    b=$(sbatch --parsable -d afterok:${a}_1:${a}_2 --wrap 'echo $SLURM_JOB_ID; exit 3')
    {
      scancel ${a}_3
      squeue -h -j $a,$b -o '%i %T %r'
      scontrol release $a
      sbatch -QW -d afternotok:$b --wrap 'exit 5' || echo code=$?
      cat slurm-${a}_2.out slurm-$b.out
      sacct -nP -j ${a}_1,${a}_3,$b -o JobID,State,ExitCode
    } | sed "s/^$a/A/; s/^$b/B/"
    """))
                .containsExactly(
                        "A_[1-2%1] PENDING JobHeldUser",
                        "B PENDING Dependency",
                        "code=5",
                        "A 2",
                        "B",
                        "A_1|COMPLETED|0:0",
                        "A_1.batch|COMPLETED|0:0",
                        "A_3|CANCELLED|0:0",
                        "B|FAILED|3:0",
                        "B.batch|FAILED|3:0");
    }

    @Test
    void theWarningSignalReachesTheTasksAndScancelTheScript() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH -J warned -N 2 -t 60 --signal=HUP@10
    trap 'touch cancelled; exit' TERM
    srun sh -c 'trap "touch hup$SLURM_PROCID" HUP; touch up$SLURM_PROCID; while :; do sleep 0.1; done' &
    wait
    """);
        String uid = JobNumbers.toUid(run("sbatch --parsable job.sh; until test -e up0 -a -e up1; do sleep 0.1; done")
                .get(0));

        // Sends what the agent sends before the time limit, without depending on the time.
        assertThat(run("job=" + uid + "\n" + """
    for task in 0 1; do
      ssctl job exec $job/main/$task -- sh -c 'kill -USR1 $(grep -la "/surestate-batc[h]" /proc/[0-9]*/cmdline | cut -d/ -f3)'
    done
    until test -e hup0 -a -e hup1; do sleep 0.1; done
    scancel -n warned
    ssctl job wait $job || ls cancelled
    """)).containsExactly("cancelled");
    }

    @Test
    void srunOutsideAJobSubmitsOne() throws Exception {
        assertThat(
                        run(
                                "srun -N2 sh -c 'echo $SURESTATE_NODE; exit 4' || echo $?; srun --pty test -t 1 </dev/null >/dev/null"))
                .containsExactlyInAnyOrder("n1", "n2", "4");
    }

    @Test
    void anExclusiveJobHasAllGpus() throws Exception {
        script(
                "#!/bin/bash\n#SBATCH -N2 --exclusive -o job.out\nsrun sh -c 'echo $SLURM_GPUS_ON_NODE $(echo $CUDA_VISIBLE_DEVICES | tr , \" \" | wc -w)'\n");

        assertThat(run("id=$(sbatch --parsable -W job.sh); cat job.out; sacct -nPX -j $id -o AllocTRES"))
                .containsExactly("2 2", "2 2", "billing=4,cpu=4,gres/gpu=4,mem=4G,node=2");
    }

    @Test
    void srunInheritsTheJobsOpenMode() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH --open-mode=append
    srun -o kept echo later
    srun -o emptied --open-mode=truncate echo later
    """);

        assertThat(run("echo earlier | tee kept >emptied; chmod 666 kept emptied; sbatch -QW job.sh; cat kept emptied"))
                .containsExactly("earlier", "later", "later");
    }

    @Test
    void aStepWhoseOutputCannotBeWrittenFailsAndSaysSo() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH -o job.out
    srun -o /dev/full echo lost || echo own file
    srun echo lost >/dev/full || echo redirected
    """);

        assertThat(String.join("\n", run("sbatch -QW job.sh; cat job.out")))
                .containsSubsequence("output file /dev/full", "own file", "of standard output", "redirected");
    }

    @Test
    void theScriptAndItsStepsHaveTheSubmittersUmaskAndLimits() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH -N2 -o job.out
    show='echo $(umask) $(ulimit -Ss)'
    eval "$show"
    umask 027
    srun -o step.%n bash -c "$show"
    """);

        assertThat(run("""
    umask 077; ulimit -Ss 4096
    sbatch -QW job.sh
    cat job.out step.0 step.1; stat -c %a job.out step.1
    sbatch -QW --propagate=NONE -o none.out --wrap 'ulimit -Ss'; grep -c 4096 none.out || true
    """)).containsExactly("0077 4096", "0027 4096", "0027 4096", "600", "640", "0");
    }

    @Test
    void srunStreamsItsInputInsideAndOutsideAJob() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH -N2 -o job.out -i words
    cat
    yes | head -c 20000000 | srun wc -c
    yes | srun head -1
    srun -l -i 1 wc -c <words | sort
    """);

        assertThat(run("""
    echo hello | tee words | srun wc -c
    yes | srun head -1
    { echo first; until test -e seen.n1 -a -e seen.n2; do sleep 0.1; done; echo second; } |
      srun -N2 sh -c 'read a; touch seen.$SURESTATE_NODE; echo $a $(cat)'
    sbatch -QW job.sh; cat job.out
    """))
                .containsExactly(
                        "6",
                        "y",
                        "first second",
                        "first second",
                        "hello",
                        "20000000",
                        "20000000",
                        "y",
                        "y",
                        "0: 0",
                        "1: 6");
    }

    @Test
    void aStepEndsAtItsTimeLimitOrAfterItsFirstTask() throws Exception {
        script("""
    #!/bin/bash
    #SBATCH -N2 -o job.out -e errors.out
    srun -t 0:01 sleep 3600; echo $?
    srun --wait=1 sh -c 'test $SLURM_PROCID = 0 || { touch up; exec sleep 3600; }; until test -e up; do sleep 0.1; done'; echo $?
    """);

        assertThat(run("sbatch -QW job.sh; cat job.out")).containsExactly("143", "143");
    }

    @Test
    void sbatchWaitReturnsTheHighestCodeOfAnArray() throws Exception {
        assertThat(run("sbatch -QW -a 0,7,3 --wrap 'exit $SLURM_ARRAY_TASK_ID' || echo $?"))
                .containsExactly("7");
    }

    @Test
    void theTasksOfAStepGetOneSignalAndTheWholeGrace() throws Exception {
        // The wrapper ends at the signal, and the handler's work takes longer than the node's own grace of 1 s.
        UserShell.script(project.resolve("train"), """
    trap 'sleep 3 && echo saved $SLURM_PROCID $SURESTATE_STOP_GRACE_MILLIS; exit' TERM
    touch up$SLURM_PROCID
    while :; do sleep 0.1; done""");
        script("#!/bin/bash\n#SBATCH -N2 --stop-grace=2m -o job.out -e errors.out\nsrun sh -c './train; true'\n");
        String id = run("sbatch --parsable job.sh; until test -e up0 -a -e up1; do sleep 0.1; done")
                .get(0);

        assertThat(run("scancel %s; ssctl job wait %s || sort job.out".formatted(id, JobNumbers.toUid(id))))
                .containsExactly("saved 0 120000", "saved 1 120000");
    }

    @Test
    void killDoesNotWaitForALongGrace() throws Exception {
        script(
                "#!/bin/bash\n#SBATCH --stop-grace=2m\ntrap '' TERM\nexec 9>lock; flock 9; touch up\nwhile :; do sleep 0.1; done\n");
        String id = run("sbatch --parsable job.sh; until test -e up; do sleep 0.1; done")
                .get(0);

        assertThat(run("scancel %1$s; scancel -s KILL %1$s; sacct -nXP -j %1$s -o state".formatted(id)))
                .singleElement()
                .asString()
                .startsWith("CANCELLED");
        // The lock is free once the script is gone.
        run("flock --timeout 90 lock true");
    }

    @Test
    void gpusAreNumberedAsUnderSlurmWhereNvidiaSmiListsThem() throws Exception {
        Path tools = Files.createDirectory(project.resolve("tools"));
        UserShell.script(tools.resolve("nvidia-smi"), "echo GPU-other; echo $CUDA_VISIBLE_DEVICES | tr , '\\n'");
        script("""
    #!/bin/bash
    #SBATCH -N2 --ntasks-per-node=2 --gpus-per-node=2 --gpu-bind=single:1 -o job.out
    echo $CUDA_VISIBLE_DEVICES $CUDA_DEVICE_ORDER $(env | grep -c ^MASTER.)
    srun printenv CUDA_VISIBLE_DEVICES | sort | xargs
    """);

        assertThat(run("PATH=$PWD/tools:$PATH sbatch -QW job.sh; cat job.out"))
                .containsExactly("1,2 PCI_BUS_ID 0", "1 1 2 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"openmpi", "mpich"})
    void plainMpirunStartsARankPerTask(String mpi) throws Exception {
        Path programs = DistributedLaunchTest.prepareSolver(project, mpi);
        script("""
    #!/bin/sh
    #SBATCH -N 2 -n 3 -o job.out -e errors.out
    export PATH="$1:$PATH" OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 SOLVER="$PWD/solve"
    mpirun sh -c 'cd "${SURESTATE_HOSTFILE%/*/*}" && exec "$SOLVER"'
    """);

        assertThat(run("trusted", "sbatch -QW job.sh '" + programs + "'; cat job.out"))
                .hasSize(3)
                .containsOnly("result: 3 n1", "result: 3 n2");
    }
}
