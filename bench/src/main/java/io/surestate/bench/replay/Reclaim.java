package io.surestate.bench.replay;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.TaskGroup;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.sim.site.Site;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Times the servers' scheduler and ledger while a tenant takes its guarantee back from a full cluster. Victims stop at once. */
@Command(name = "Reclaim", description = "Measure the time to reclaim a full cluster for a tenant's guarantee.")
public final class Reclaim implements Runnable {
    private static final int GPUS = 8;
    private static final String OWNER = "owner";
    private static final double NANOS_PER_SECOND = 1e9;

    enum Case {
        /** Jobs of one GPU preempt jobs of one GPU. */
        SINGLES,
        /** Jobs of one GPU preempt jobs of one node. */
        NODES,
        /** Jobs of one GPU shrink one elastic gang, until it stops. */
        ELASTIC,
        /** One gang takes half of the nodes from jobs of one GPU. */
        GANG
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--case",
            split = ",",
            paramLabel = "NAME",
            description = "The borrowers are singles, nodes or elastic, or the claimant is a gang. Default: all four.")
    private List<Case> cases = List.of(Case.values());

    @Option(
            names = "--nodes",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Nodes of eight GPUs. Default: 500.")
    private int nodes = 500;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            converter = IntegerArgument.Positive.class,
            description = "Time after which a case begins no further plan. Default: 60.")
    private int seconds = 60;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        out.println("| Case | Started | Plans | Elapsed | CPU time |\n| --- | --- | --- | --- | --- |");
        cases.forEach(one -> out.println(measure(one)));
    }

    private String measure(Case measured) {
        VirtualCluster cluster = cluster();
        VirtualScheduler scheduler = new VirtualScheduler(cluster, new ClusterQueue(new SplittableRandom(1)));
        List<String> borrowers = switch (measured) {
            case SINGLES, GANG -> submit(cluster, "borrower", nodes * GPUS, group(1, 1));
            case NODES -> submit(cluster, "borrower", nodes, group(1, GPUS));
            case ELASTIC -> submit(cluster, "borrower", 1, group(nodes, GPUS).setMinCount(1));
        };
        scheduler.settle(plan -> {});
        if (running(cluster, borrowers) < borrowers.size()) {
            throw new BenchmarkFailed("the borrowers do not fill the cluster");
        }
        borrowers.forEach(cluster::start);
        cluster.advance(cluster.timeMillis() + Duration.ofHours(1).toMillis());
        List<String> claimants = measured == Case.GANG
                ? submit(cluster, OWNER, 1, group((nodes + 1) / 2, GPUS))
                : submit(cluster, OWNER, nodes * GPUS, group(1, 1));

        AtomicInteger plans = new AtomicInteger();
        Duration cpuBefore = cpuTime();
        long began = System.nanoTime();
        scheduler.settle(plan -> plans.incrementAndGet(), () -> System.nanoTime() - began < seconds * NANOS_PER_SECOND);
        double elapsed = (System.nanoTime() - began) / NANOS_PER_SECOND;
        double cpu = cpuTime().minus(cpuBefore).toNanos() / NANOS_PER_SECOND;
        return String.format(
                Locale.ROOT,
                "| %s | %d of %d | %d | %.1f s | %.1f s |",
                measured.name().toLowerCase(Locale.ROOT),
                running(cluster, claimants),
                claimants.size(),
                plans.get(),
                elapsed,
                cpu);
    }

    private VirtualCluster cluster() {
        ConfigResource.Builder owner = ConfigResource.newBuilder();
        owner.getTenantBuilder()
                .setName(OWNER)
                .getGuaranteedBuilder()
                .addDevices(Countable.newBuilder().setName("gpu").setAmount((long) nodes * GPUS));
        VirtualCluster cluster = new Site(
                        new FakeNodes(nodes, GPUS, Optional.empty()).all(), List.of(owner.build()), List.of(), true)
                .build();
        // A timestamp of 0 means "never".
        cluster.advance(Duration.ofHours(1).toMillis());
        return cluster;
    }

    private static TaskGroup.Builder group(int tasks, int gpus) {
        TaskGroup.Builder group =
                TaskGroup.newBuilder().setName("main").setCount(tasks).addCommand("true");
        group.getResourcesBuilder()
                .setCpuMillicores(1_000L * gpus)
                .setMemoryBytes((long) gpus << 30)
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(gpus);
        return group;
    }

    /** Returns the uids of the jobs. */
    private static List<String> submit(VirtualCluster cluster, String tenant, int jobs, TaskGroup.Builder group) {
        List<String> uids = new ArrayList<>();
        for (int number = 0; number < jobs; number++) {
            Job.Builder job = Job.newBuilder().setName("j" + number);
            job.getSpecBuilder().addGroups(group);
            uids.add(cluster.submit(JobSubmissions.admit(job.build(), tenant, "bench"))
                    .getUid());
        }
        return uids;
    }

    private static long running(VirtualCluster cluster, List<String> uids) {
        return uids.stream()
                .map(uid -> cluster.state().job(uid).orElseThrow().job().getStatus())
                .filter(status -> status.getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .count();
    }

    /** Returns the time of all threads, so that of compilers and the collector too. */
    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
