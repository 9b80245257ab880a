package io.surestate.bench.supernode;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Countable;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Describes tenants whose equal guarantees add up to the cluster, and what their jobs can save from a preemption.
 *
 * @param count is 0 for one tenant without a guarantee
 * @param checkpointMillis is the time between the checkpoints of a job, or 0 if it writes none
 * @param elastic lets the gangs that are recognized as training run on half of their nodes
 */
record Tenants(int count, long checkpointMillis, boolean elastic) {
    static final Tenants NONE = new Tenants(0, 0, false);

    List<ConfigResource> objects(Racks racks) {
        String kind = racks.model().kind().name().replace("DEVICE_KIND_", "").toLowerCase(Locale.ROOT);
        int devices = racks.nodes().count() * racks.model().devices();
        return IntStream.range(0, count)
                .mapToObj(number -> {
                    ConfigResource.Builder tenant = ConfigResource.newBuilder();
                    tenant.getTenantBuilder()
                            .setName(name(number))
                            .getGuaranteedBuilder()
                            .addDevices(Countable.newBuilder().setName(kind).setAmount(Math.max(1, devices / count)));
                    return tenant.build();
                })
                .toList();
    }

    /** Returns the tenant of the next job. */
    String draw(RandomGenerator random) {
        return count == 0 ? "default" : name(random.nextInt(count));
    }

    boolean isElastic(MixJob job) {
        return elastic && job.kind() == MixJob.Kind.TRAINING && job.nodes() > 1;
    }

    private static String name(int number) {
        return "tenant-" + number;
    }
}
