package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Job;
import java.util.List;
import java.util.Random;

/** Four tenants in a tree with random quotas on three nodes of four devices, and random jobs for them. */
public final class RandomWorkload {
    public static final List<String> TENANTS = List.of("org", "a", "b", "c", "uncreated");

    public final TestCluster cluster = new TestCluster().nodes(2, "h", 4).nodes(1, "x", 4);
    private final Random random;
    private int jobs;

    public RandomWorkload(long seed, boolean maxima) {
        random = new Random(seed);
        String resource = random.nextBoolean() ? "gpu" : "h";
        int a = random.nextInt(5);
        int b = random.nextInt(5);
        tenant("org", "", resource, a + b + random.nextInt(3), maxima);
        tenant("a", "org", resource, a, maxima);
        tenant("b", "org", resource, b, maxima);
        tenant("c", "", "gpu", random.nextInt(7), maxima);
    }

    private void tenant(String name, String parent, String resource, int guaranteed, boolean maxima) {
        cluster.tenant(name, tenant -> {
            tenant.setParent(parent)
                    .setWeight(1 + random.nextInt(3))
                    .setPreemptLowerPriority(random.nextBoolean())
                    .setGuaranteed(TestCluster.devices(resource, guaranteed));
            if (maxima && random.nextBoolean()) {
                tenant.setMax(TestCluster.devices("gpu", guaranteed + 2 + random.nextInt(6)));
            }
        });
    }

    public Job.Builder nextJob() {
        long limit = random.nextInt(3) == 0 ? 0 : (1 + random.nextInt(60)) * TestCluster.MINUTE;
        Job.Builder job = TestCluster.job(
                TENANTS.get(random.nextInt(TENANTS.size())),
                "j" + jobs++,
                1 + random.nextInt(3),
                1 + random.nextInt(4),
                limit);
        job.getSpecBuilder()
                .setPriority(random.nextInt(3))
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .setCpuMillicores(500L * random.nextInt(16));
        return job;
    }
}
