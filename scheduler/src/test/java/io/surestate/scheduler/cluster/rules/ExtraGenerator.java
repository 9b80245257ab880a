package io.surestate.scheduler.cluster.rules;

import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Adds the {@link Extra}s to a cluster. It has dice of its own, so that a further one changes nothing else about a seed. */
final class ExtraGenerator {
    /** The seeds below this one have no extras. Those that once found a fault are among them. */
    static final long FIRST_SEED = 1_000_000;

    private final Dice dice;
    private final boolean hasExtras;
    private final Set<Extra> present = EnumSet.noneOf(Extra.class);
    private final int channels;
    private final Dice gracePeriods;
    private final Dice caches;
    private final Dice roles;

    /** The first node has room, since no node is avoided if none has. */
    private boolean isFirstNode = true;

    ExtraGenerator(long seed) {
        dice = new Dice(~seed);
        gracePeriods = new Dice(seed ^ FIRST_SEED);
        hasExtras = seed >= FIRST_SEED;
        for (Extra extra : EnumSet.complementOf(EnumSet.of(Extra.SMALL_CACHES, Extra.ROLES))) {
            if (dice.percent(extra == Extra.SERVERS_PACKING ? 50 : 30) && hasExtras) {
                present.add(extra);
            }
        }
        caches = new Dice(-seed);
        roles = new Dice(3 * seed);
        if (hasExtras && Set.of(0L, 2L, 6L).contains(seed % 10)) {
            present.add(Extra.ROLES);
        }
        if (has(Extra.DATA_SETS) && seed % 2 == 0) {
            present.add(Extra.SMALL_CACHES);
        }
        channels = has(Extra.IMEX_CHANNELS) ? dice.of(2, 3, 3, 4, 5) : 0;
    }

    boolean has(Extra extra) {
        return present.contains(extra);
    }

    /** @param shared says whether the rack has nodes of two parts, which would not be independent if they competed for its channels */
    Host.Equipment equipment(boolean shared) {
        int gigabits = has(Extra.BANDWIDTH) ? dice.of(200, 400, 400) : 0;
        boolean hasData = has(Extra.DATA_SETS) && dice.percent(40);
        boolean lacksRoom = has(Extra.SMALL_CACHES) && !hasData && !isFirstNode && caches.percent(50);
        isFirstNode = false;
        return new Host.Equipment(gigabits, shared && channels > 0 ? 2_048 : channels, hasData, lacksRoom);
    }

    void addTo(JobSpec.Builder spec, Part part) {
        if (has(Extra.BANDWIDTH) && dice.percent(40)) {
            spec.setType(JobType.JOB_TYPE_AI_TRAINING);
        }
        for (TaskGroup.Builder group : spec.getGroupsBuilderList()) {
            if (has(Extra.BANDWIDTH) && dice.percent(50)) {
                group.getResourcesBuilder().setNetworkBitsPerSecond(dice.of(100, 200, 200) * Host.GIGABIT);
            }
            if (has(Extra.DATA_SETS) && dice.percent(60)) {
                group.addDataSetsBuilder()
                        .setName("corpus")
                        .setPath("/data/corpus")
                        .setVersion("1");
            }
        }
        if (has(Extra.IMEX_CHANNELS)
                && dice.percent(20)
                && spec.getGroupsList().stream()
                        .allMatch(group -> Amounts.of(group).gpus() > 0)) {
            spec.setImexChannel(part.prefix()).getTopologyBuilder().setWithin("nvlink");
        }
    }

    /** Adds what a job can have and the template of a service cannot. */
    Job submitted(Job job) {
        Job.Builder submitted = job.toBuilder();
        if (hasExtras && gracePeriods.percent(20)) {
            submitted.getSpecBuilder().setStopGraceMillis(2 * TestCluster.MINUTE);
        }
        if (has(Extra.CLAIMED_TURNS) && dice.percent(35)) {
            submitted
                    .getSpecBuilder()
                    .setScheduler(dice.percent(25) ? ExternalSchedulers.SLOW : ExternalSchedulers.PROMPT);
        }
        if (has(Extra.LOCAL_CHECKPOINTS) && job.getSpec().getGroups(0).getCount() == 1) {
            submitted.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(10 * TestCluster.MINUTE);
        }
        if (has(Extra.ROLES)
                && submitted.getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT)
                && roles.percent(50)) {
            makeLastGroupIndependent(submitted.getSpecBuilder());
        }
        return submitted.build();
    }

    /** A job of one group mostly gets a single task of the same size as its gang. */
    private void makeLastGroupIndependent(JobSpec.Builder spec) {
        TaskGroup last = spec.getGroups(spec.getGroupsCount() - 1);
        if (last.getSpares() > 0 || last.getTopology().getSliceTasks() > 0) {
            return;
        }
        spec.getGroupsBuilder(spec.getGroupsCount() - 1).setRestart(RestartScope.RESTART_SCOPE_TASK);
        if (spec.getGroupsCount() == 1 && (spec.hasCheckpoint() || roles.percent(70))) {
            spec.addGroups(0, last.toBuilder().setName("f").setCount(1).clearMinCount());
        }
    }

    /** Inserts a rolling maintenance of each part. */
    void addMaintenances(List<Part> parts, List<Scenario.Event> events) {
        for (int number = 0; has(Extra.MAINTENANCE) && number < parts.size(); number++) {
            Part part = parts.get(number);
            Maintenance maintenance = Maintenance.newBuilder()
                    .setName(part.prefix())
                    .addAllNodes(
                            dice.some(part.hosts()).stream().map(Host::name).toList())
                    .setLevel(dice.of(List.of("", "rack")))
                    .setMaxUnavailable(dice.between(1, 2))
                    .build();
            long deadline = dice.of(0, 0, 30, 120) * TestCluster.MINUTE;
            events.add(
                    dice.between(1, events.size() - 1),
                    new Scenario.Event(number, driver -> new Repairs(driver).begin(maintenance, deadline)));
        }
    }
}
