package io.surestate.scheduler.cluster.rules;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.TestCluster;

/** Generates the jobs of one part. */
final class JobGenerator {
    private final Dice dice;
    private final ExtraGenerator extras;
    private final Part part;
    private final int elastic;
    private final int sliced;
    private final int inOneRack;
    private final int spares;
    private final int groups;
    private final int limits;
    private final int priorities;
    private final int checkpoints;
    private final int models;
    private final int withoutGpus;
    private final int domainWaits;
    private final int smallJobs;
    private int count;

    JobGenerator(Dice dice, ExtraGenerator extras, Theme theme, Part part) {
        this.dice = dice;
        this.extras = extras;
        this.part = part;
        elastic = theme == Theme.BROKEN_SLICES ? 80 : dice.rate(30);
        sliced = theme == Theme.BROKEN_SLICES ? 80 : dice.rate(15);
        inOneRack = dice.rate(12);
        spares = dice.rate(15);
        groups = dice.rate(10);
        limits = dice.rate(45);
        priorities = dice.rate(40);
        checkpoints = theme == Theme.FAULTS ? 90 : dice.rate(40);
        smallJobs = theme == Theme.SMALL_JOBS ? 70 : 0;
        models = dice.rate(20);
        withoutGpus = part.model().isEmpty() ? dice.rate(5) : 0;
        domainWaits = dice.rate(5);
    }

    Job next() {
        return dice.percent(smallJobs) ? plain() : job(dice.percent(groups) ? 2 : 1, false);
    }

    Job withGroups() {
        return job(dice.of(2, 2, 3), false);
    }

    /** Returns a small job of fixed size, for an array or a service. */
    Job plain() {
        return job(1, true);
    }

    /** Returns a job of one GPU. */
    Job.Builder small(String tenant) {
        Job.Builder job = plain().toBuilder().setTenant(tenant);
        resize(job, 1);
        return job;
    }

    /** Gives a job one group of small tasks with about so many GPUs. */
    static void resize(Job.Builder job, int gpus) {
        TaskGroup.Builder group = job.getSpec().getGroups(0).toBuilder()
                .clearTopology()
                .clearMinCount()
                .clearSpares();
        int each = gpus > 4 ? 2 : 1;
        group.setCount(Math.min(8, gpus / each)).getResourcesBuilder().setCpuMillicores(1_000);
        group.getResourcesBuilder().getDevicesBuilderList().forEach(devices -> devices.setCount(each));
        job.getSpecBuilder().clearGroups().addGroups(group);
    }

    private Job job(int groupCount, boolean plain) {
        Job.Builder job = Job.newBuilder()
                .setName(part.prefix() + count++)
                .setTenant(dice.of(part.submitters()))
                .setPrincipal(Roles.ANONYMOUS);
        JobSpec.Builder spec = job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setType(JobType.JOB_TYPE_BATCH)
                .setPriority(dice.percent(priorities) ? dice.of(-5, 1, 5, 10) : 0)
                .setTimeLimitMillis(dice.percent(limits) ? dice.of(10, 30, 60, 120, 600) * TestCluster.MINUTE : 0);
        spec.getRetryBuilder().setMaxAttempts(10);
        for (int group = 0; group < groupCount; group++) {
            spec.addGroups(group("ghi".substring(group, group + 1), groupCount > 1 || plain, plain));
        }
        if (!part.classNames(false).isEmpty()) {
            spec.setJobClass(dice.of(part.classNames(false)));
        }
        if (!part.classNames(true).isEmpty() && dice.percent(50)) {
            spec.setQos(dice.of(part.classNames(true)));
        }
        if (!plain) {
            addOptions(spec);
        }
        extras.addTo(spec, part);
        return job.build();
    }

    private void addOptions(JobSpec.Builder spec) {
        if (dice.percent(checkpoints)) {
            spec.getCheckpointBuilder().setIntervalMillis(10 * TestCluster.MINUTE);
        }
        if (dice.percent(25)) {
            spec.setResizeTimeMillis(dice.of(0, 10, 600) * 1_000L);
        }
        if (spec.getGroupsCount() > 1 && dice.percent(inOneRack)) {
            spec.getTopologyBuilder().setWithin("rack");
        }
        if (dice.percent(domainWaits)) {
            spec.setDomainWaitMillis(10 * TestCluster.MINUTE);
        }
    }

    private TaskGroup group(String name, boolean small, boolean plain) {
        TaskGroup.Builder group = TaskGroup.newBuilder().setName(name).addCommand("train");
        Host typical = dice.of(part.hosts());
        if (!typical.pool().isEmpty()) {
            group.addPools(typical.pool());
        }
        Resources.Builder resources = group.getResourcesBuilder().setCpuMillicores(dice.of(1, 1, 2, 2, 4) * 1_000L);
        if (!dice.percent(withoutGpus)) {
            resources
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(Math.min(typical.gpus(), dice.of(1, 2, 2, 3, 4, 4, 4)))
                    .setModel(!part.model().isEmpty() || dice.percent(models) ? typical.model() : "");
        }
        int size = !plain && dice.percent(sliced) ? 2 : 1;
        boolean grows = !plain && dice.percent(elastic);
        int parts = small || size > 1 ? dice.of(1, 1, 2) : Math.min(part.hosts().size(), dice.of(1, 1, 1, 2, 2, 3, 4));
        if (grows) {
            group.setMinCount(size * dice.of(1, 1, 1, 2));
            parts = group.getMinCount() / size + (small || size > 1 ? dice.of(1, 1, 2) : dice.between(1, 4));
        }
        group.setCount(parts * size);
        if (size > 1) {
            group.getTopologyBuilder().setSliceTasks(size).setSliceLevel("rack");
        } else if (dice.percent(inOneRack)) {
            group.getTopologyBuilder().setWithin("rack");
        } else if (dice.percent(inOneRack)) {
            group.getTopologyBuilder().setPack("rack").setRequired(true);
        }
        return group.setSpares(!plain && dice.percent(spares) ? 1 : 0).build();
    }
}
