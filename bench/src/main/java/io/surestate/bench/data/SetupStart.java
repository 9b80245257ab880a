package io.surestate.bench.data;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Setup;
import io.surestate.api.v1.TaskGroup;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Times jobs whose set-up result their node has, in turns with jobs that have no set-up, on one server and a real agent. */
@Command(
        name = "SetupStart",
        description =
                "Measure the time from a submission to the end of a Python program in a cached virtual environment.")
public final class SetupStart implements Callable<Integer> {
    private static final int TURNS = 11;
    private static final long POLL_NANOS = 5_000_000;
    private static final Setup SETUP =
            Setup.newBuilder().setCommand("""
                    /usr/bin/python3 -m venv --without-pip "$SURESTATE_SETUP_DIR"
                    cd "$SURESTATE_SETUP_DIR" && head -c 1000M /dev/zero | split -a 4 -b 50K
                    """).addFiles("/etc/os-release").build();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(1, ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            cluster.startAgent("n1", "0", "1Gi");
            ReadyNodes.await(api, 1);
            print("first job, which writes 1,000 MiB in 20,480 files", time(api, true));
            long[] cached = new long[TURNS];
            long[] plain = new long[TURNS];
            for (int turn = 0; turn < TURNS; turn++) {
                cached[turn] = time(api, true);
                plain[turn] = time(api, false);
            }
            print("second job", cached[0]);
            print("with the result in the cache", cached);
            print("without a set-up", plain);
        });
        return CommandLine.ExitCode.OK;
    }

    private static long time(Api api, boolean withSetup) {
        Job.Builder job = Api.shellJob("python", 1, "exec python3 -c pass").toBuilder();
        TaskGroup.Builder group = job.getSpecBuilder().getGroupsBuilder(0);
        group.getResourcesBuilder().setCpuMillicores(1_000).setMemoryBytes(512 << 20);
        if (withSetup) {
            group.setSetup(SETUP);
        }
        long began = System.nanoTime();
        JobStatus status = api.submit(job.build()).getJob().getStatus();
        while (status.getFinishedMillis() == 0) {
            LockSupport.parkNanos(POLL_NANOS);
            status = api.job("python").getJob().getStatus();
        }
        if (status.getPhase() != JobPhase.JOB_PHASE_SUCCEEDED) {
            throw new BenchmarkFailed("the job failed: " + status.getReason());
        }
        return System.nanoTime() - began;
    }

    private static void print(String name, long... nanos) {
        Arrays.sort(nanos);
        System.out.printf(
                Locale.ROOT,
                "%s: median %.2f s, longest %.2f s, of %d%n",
                name,
                nanos[nanos.length / 2] / 1e9,
                nanos[nanos.length - 1] / 1e9,
                nanos.length);
    }
}
