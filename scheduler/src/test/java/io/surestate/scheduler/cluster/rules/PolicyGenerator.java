package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.ArrayList;
import java.util.List;

/** Generates the tenants and classes of one part. */
record PolicyGenerator(Dice dice, Theme theme, String prefix, List<Host> hosts) {
    /** Returns a forest of up to three levels, parents first. */
    List<TenantUpdate> tenants() {
        List<TenantUpdate> tenants = new ArrayList<>();
        int roots = theme == Theme.FAULTS ? 2 : dice.of(1, 2, 2, 3);
        for (int root = 0; root < roots; root++) {
            int share = dice.percent(15) ? 0 : dice.between(1, gpus() * 3 / (roots + 2) + 1);
            add(tenants, prefix + "t" + root, "", share, dice.of(List.of("gpu", "gpu", "gpu", "gpu", "cpu", "a")), 1);
        }
        return tenants;
    }

    private void add(List<TenantUpdate> tenants, String name, String parent, int share, String resource, int depth) {
        TenantUpdate.Builder tenant = TenantUpdate.newBuilder()
                .setName(name)
                .setWeight(dice.of(1, 1, 3))
                .setPreemptLowerPriority(dice.percent(45));
        if (!parent.isEmpty()) {
            tenant.setParent(parent);
        }
        if (share > 0) {
            tenant.setGuaranteed(quota(resource, share));
        }
        if (dice.percent(theme == Theme.MAXIMA ? 70 : 15)) {
            tenant.setMax(
                    quota(dice.percent(80) ? resource : "b", share + dice.between(share == 0 ? 1 : 0, gpus() / 2)));
        }
        tenants.add(tenant.build());
        if (depth < 3 && dice.percent(depth == 1 && theme != Theme.FAULTS ? 30 : 10)) {
            int first = dice.between(0, share);
            add(tenants, name + "0", name, first, resource, depth + 1);
            add(tenants, name + "1", name, dice.percent(70) ? share - first : 0, resource, depth + 1);
        }
    }

    /** A quota of cores also names the GPUs. */
    private static Quota quota(String resource, int gpus) {
        return resource.equals("cpu")
                ? TestCluster.devices("gpu", gpus).toBuilder()
                        .setCpuMillicores(2_000L * gpus)
                        .build()
                : TestCluster.devices(resource, gpus);
    }

    /** @param partitioned says whether the part has partitions, which then include one of all its nodes */
    List<JobClass> classes(boolean partitioned, boolean limited) {
        List<JobClass> classes = new ArrayList<>();
        if (partitioned) {
            classes.add(partition("all", hosts).build());
            if (dice.percent(40)) {
                JobClass.Builder some = partition("some", dice.some(hosts)).setPriority(dice.of(0, 0, 2));
                classes.add((limited && dice.percent(30) ? limit(some) : some).build());
            }
            if (dice.percent(50)) {
                List<Host> lent = dice.percent(50) ? hosts : dice.some(hosts);
                classes.add(partition("owner", lent).setPriority(1).build());
                classes.add(partition("scavenge", lent)
                        .addPreemptedBy(prefix + "owner")
                        .build());
            }
        }
        if (limited && dice.percent(25)) {
            classes.add(limit(named("qos").setQos(true)).build());
        }
        return classes;
    }

    private JobClass.Builder partition(String name, List<Host> nodes) {
        return named(name).addAllNodes(nodes.stream().map(Host::name).toList());
    }

    private JobClass.Builder named(String name) {
        JobClass.Builder named = JobClass.newBuilder().setName(prefix + name);
        return dice.percent(10) ? named.setMinRunMillis(dice.of(0, 30, 600) * 1_000L) : named;
    }

    private JobClass.Builder limit(JobClass.Builder jobClass) {
        ClassLimits.Builder limits = dice.percent(50) ? jobClass.getTotalBuilder() : jobClass.getPerTenantBuilder();
        if (dice.percent(30)) {
            limits.setRunningJobs(dice.between(1, 3));
        } else {
            limits.setAmounts(TestCluster.devices("gpu", dice.between(2, gpus())));
        }
        return jobClass;
    }

    private int gpus() {
        return hosts.stream().mapToInt(Host::gpus).sum();
    }
}
