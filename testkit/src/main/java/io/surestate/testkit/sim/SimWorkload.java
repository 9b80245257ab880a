package io.surestate.testkit.sim;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Outcome;
import io.surestate.server.replication.commit.CommandOutcome;
import java.util.List;
import java.util.Random;

/** The users of a simulation, who submit, resize and cancel jobs with the seed's features. Not thread-safe. */
final class SimWorkload {
    private static final int CANCELLED_ONE_IN = 8;
    private static final int FORCED_ONE_IN = 3;
    private static final int HOOK_MILLIS_MAX = 5_000;
    /** By then no report is late any more. */
    private static final long TIGHT_LIMITS_AFTER_MILLIS = 30_000;

    private final SimWorld world;
    private final SimSettings settings;

    SimWorkload(SimWorld world) {
        this.world = world;
        this.settings = world.settings();
    }

    void submitJobs() {
        Random random = world.random();
        if (settings.has(SimFeature.ELASTIC_SLICES)) {
            new SimElasticSlices(world).begin();
        }
        if (settings.has(SimFeature.GUARANTEES)) {
            new SimGuarantees(world).begin();
        }
        if (settings.has(SimFeature.ROLES)) {
            new SimRoles(world).begin();
        }
        int members = SimChannels.areUsed(settings) ? SimChannels.JOBS : 0;
        for (int i = 0; i < settings.jobs() + members; i++) {
            Job job = i < settings.jobs()
                    ? vary(plain(i))
                    : SimChannels.named(vary(SimChannels.withGpus(plain(i + 1))), settings, random);
            if (settings.has(SimFeature.ELASTIC_GANGS)) {
                world.events().after(random.nextInt((int) settings.faultMillis()), "", this::resizeOne);
            }
            world.events().after(random.nextInt((int) settings.faultMillis()), "", () -> submit(job));
            if (random.nextInt(CANCELLED_ONE_IN) == 0) {
                world.events().after(random.nextInt((int) settings.faultMillis()), "", this::cancelOne);
            }
        }
    }

    /** Call it when the faults end. */
    void submitJobsWithTightLimits() {
        if (settings.has(SimFeature.HOOKS)) {
            Job job = SimJobs.withTightLimit(plain(settings.jobs()));
            world.events().after(TIGHT_LIMITS_AFTER_MILLIS, "", () -> submit(job));
        }
    }

    private Job plain(int number) {
        return SimJobs.random(number, world.random(), !settings.copies(), settings.schedulers() > 0);
    }

    private Job vary(Job plain) {
        Random random = world.random();
        Job job = sometimes(SimFeature.ARRAYS, 5) || sometimes(SimFeature.ELEMENT_CHANGES, 4)
                ? SimJobs.array(plain, random)
                : plain;
        job = sometimes(SimFeature.NODE_POOL, 2) ? SimPool.named(job) : job;
        job = settings.has(SimFeature.ELASTIC_GANGS) ? SimJobs.elastic(job, random) : job;
        job = sometimes(SimFeature.HOOKS, 2)
                ? SimJobs.withEnv(job, SimHooks.HOOK_MILLIS, random.nextInt(HOOK_MILLIS_MAX))
                : job;
        job = settings.has(SimFeature.STALLS) ? SimStalls.watched(job) : job;
        job = settings.has(SimFeature.JOB_CLASSES) ? SimClasses.classed(job, random) : job;
        job = world.budgets().varied(job);
        job = settings.has(SimFeature.RERUNS) ? SimReruns.varied(job, random) : job;
        job = settings.has(SimFeature.IGNORED_CORDONS) ? SimReruns.ignoringCordons(job) : job;
        job = settings.has(SimFeature.FEW_DOMAINS) ? SimJobs.waitingForDomain(job) : job;
        job = settings.has(SimFeature.IMEX_CHANNELS) && sometimes(SimFeature.FEW_DOMAINS, 2)
                ? SimJobs.sliced(job)
                : job;
        job = sometimes(SimFeature.SINGLETONS, 4) ? SimJobs.singleton(job) : job;
        job = sometimes(SimFeature.LOCAL_CHECKPOINTS, 3) ? SimLocalCheckpoints.local(job) : job;
        job = sometimes(SimFeature.ROLES, 2) ? SimRoles.varied(job, random) : job;
        return licensed() && random.nextInt(3) == 0 ? SimJobs.licensed(job) : job;
    }

    private boolean sometimes(SimFeature feature, int oneIn) {
        return settings.has(feature) && world.random().nextInt(oneIn) == 0;
    }

    private void submit(Job job) {
        world.events().note("submit " + job.getName());
        world.client().submit(job, accepted -> {
            if (!accepted.getSpec().hasArray()
                    && !accepted.getSpec().hasDependencies()
                    && sometimes(SimFeature.INPUTS, 3)) {
                submit(SimResults.needing(
                        vary(plain(0)).toBuilder()
                                .setName(job.getName() + "-step")
                                .build(),
                        accepted));
            }
        });
    }

    /** Only an operator can say how many licences there are. */
    boolean licensed() {
        return settings.has(SimFeature.ELASTIC_GANGS) && settings.schedulers() > 0;
    }

    private void resizeOne() {
        List<Job> elastic = knownJobs().stream()
                .filter(job -> GroupSize.elastic(job.getSpec().getGroups(0)))
                .toList();
        if (!elastic.isEmpty()) {
            Job job = world.pick(elastic);
            TaskGroup group = job.getSpec().getGroups(0);
            int count = GroupSize.min(group) + world.random().nextInt(group.getCount() - GroupSize.min(group) + 1);
            world.events().note("resize " + job.getUid());
            world.client().resize(job.getUid(), count, world.settings().has(SimFeature.FEW_DOMAINS));
        }
    }

    private List<Job> knownJobs() {
        return world.client().requests().stream()
                .flatMap(request -> request.answer().map(CommandOutcome::outcome).stream())
                .filter(Outcome::hasJob)
                .map(Outcome::getJob)
                .toList();
    }

    private void cancelOne() {
        Random random = world.random();
        List<Job> jobs = knownJobs();
        if (!jobs.isEmpty()) {
            String uid = world.pick(jobs).getUid();
            boolean force = random.nextInt(FORCED_ONE_IN) == 0;
            world.events().note((force ? "force-cancel " : "cancel ") + uid);
            world.client().cancel(uid, force);
        }
    }
}
