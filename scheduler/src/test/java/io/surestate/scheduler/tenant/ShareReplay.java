package io.surestate.scheduler.tenant;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.state.JobEntry;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Replays tenants that always have work waiting, on nodes of eight GPUs, and measures what each holds. Single use. */
final class ShareReplay {
    private static final int GPUS_PER_NODE = 8;
    private static final long STEP = 5 * MINUTE;

    /** The jobs that a tenant submits. */
    enum Work {
        /** Each job takes one node. */
        NODES,
        /** Each job takes one to eight GPUs of one node. */
        GPUS,
        /** Each job takes half of the cluster. */
        HALVES,
        /** Each job takes between two nodes and half of the cluster. */
        GANGS,
        /** Each job is an array of sixteen elements with half a node. */
        ARRAYS,
        /** Each job takes between one node and half of the cluster, as there is room. */
        ELASTIC,
        /** Each job is of one of the other kinds. */
        MIXED
    }

    record Tenant(int weight, Work work) {}

    /** Holds each tenant's percentage of the GPU hours, and the percentage of all GPU hours that were held. */
    record Result(List<Double> shares, double occupancy) {
        /** Returns the most points by which a tenant's share differs from its weight. */
        double error(List<Tenant> tenants) {
            double weights = tenants.stream().mapToInt(Tenant::weight).sum();
            return IntStream.range(0, tenants.size())
                    .mapToDouble(at ->
                            Math.abs(shares.get(at) - 100 * tenants.get(at).weight() / weights))
                    .max()
                    .orElseThrow();
        }
    }

    private final TestCluster cluster;
    private final int nodes;
    private final List<Tenant> tenants;
    private final SplittableRandom random;
    private int submitted;

    /** Takes the tenants as weights with their work, such as {@code 3 NODES 1 GANGS}. */
    static List<Tenant> tenants(String mix) {
        String[] words = mix.split(" ", -1);
        return IntStream.range(0, words.length / 2)
                .mapToObj(at -> new Tenant(Integer.parseInt(words[2 * at]), Work.valueOf(words[2 * at + 1])))
                .toList();
    }

    ShareReplay(int nodes, List<Tenant> tenants, long seed) {
        this.cluster = new TestCluster().nodes(nodes, "h", GPUS_PER_NODE);
        this.nodes = nodes;
        this.tenants = tenants;
        this.random = new SplittableRandom(seed);
        IntStream.range(0, tenants.size())
                .forEach(at -> cluster.tenant(
                        "t" + at, tenant -> tenant.setWeight(tenants.get(at).weight())));
    }

    Result run(long millis) {
        double[] held = new double[tenants.size()];
        for (long time = 0; time < millis; time += STEP) {
            IntStream.range(0, tenants.size()).forEach(this::refill);
            cluster.pass(STEP);
            for (int at = 0; at < held.length; at++) {
                held[at] += (double) cluster.gpus("t" + at) * STEP;
            }
        }
        double all = Arrays.stream(held).sum();
        return new Result(
                Arrays.stream(held).mapToObj(one -> 100 * one / all).toList(),
                100 * all / ((double) millis * nodes * GPUS_PER_NODE));
    }

    /** Submits jobs until those that wait would fill the cluster. An array counts as one element. */
    private void refill(int tenant) {
        long waiting = cluster.state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getTenant().equals("t" + tenant))
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                        || !job.getStatus().getArray().getQueued().isEmpty())
                .mapToLong(ShareReplay::gpus)
                .sum();
        while (waiting < (long) nodes * GPUS_PER_NODE) {
            long limit = random.nextLong(HOUR, 8 * HOUR);
            Job.Builder job = job("t" + tenant, tenants.get(tenant).work(), limit);
            cluster.submit(job, random.nextLong(limit / 4, limit));
            waiting += gpus(job.build());
        }
    }

    private static long gpus(Job job) {
        return job.getSpec().getGroupsList().stream()
                .mapToLong(group -> (long) group.getCount()
                        * group.getResources().getDevices(0).getCount())
                .sum();
    }

    private Job.Builder job(String tenant, Work work, long limit) {
        String name = "j" + submitted++;
        return switch (work) {
            case NODES -> TestCluster.job(tenant, name, 1, GPUS_PER_NODE, limit);
            case GPUS -> TestCluster.job(tenant, name, 1, 1 << random.nextInt(4), limit);
            case HALVES -> TestCluster.job(tenant, name, nodes / 2, GPUS_PER_NODE, limit);
            case GANGS -> TestCluster.job(tenant, name, random.nextInt(2, nodes / 2 + 1), GPUS_PER_NODE, limit);
            case ARRAYS -> {
                Job.Builder array = TestCluster.job(tenant, name, 1, GPUS_PER_NODE / 2, limit);
                array.getSpecBuilder().getArrayBuilder().setIndices("0-15");
                yield array;
            }
            case ELASTIC -> {
                Job.Builder elastic = TestCluster.job(tenant, name, nodes / 2, GPUS_PER_NODE, limit);
                elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
                yield elastic;
            }
            case MIXED -> job(tenant, Work.values()[random.nextInt(Work.values().length - 1)], limit);
        };
    }
}
