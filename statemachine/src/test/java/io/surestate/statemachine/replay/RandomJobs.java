package io.surestate.statemachine.replay;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DispatchState;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.log.v1.ReportDispatches;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Draws the commands with which users, schedulers, controllers and peer regions act on the jobs of one state. */
record RandomJobs(Random random, ClusterState state, long timeMillis) {
    private static final int LIVE_JOBS_MAX = 7;
    private static final int FATAL_EXIT_CODE = 4;
    private static final int IGNORED_EXIT_CODE = 5;

    Optional<Envelope> submit() {
        if (state.jobs().size() >= LIVE_JOBS_MAX) {
            return Optional.empty();
        }
        JobSpec.Builder spec = Commands.gang(1 + random.nextInt(3), 1_000L << random.nextInt(2), 100);
        spec.getRetryBuilder().getExitCodesBuilder().addFailJob(FATAL_EXIT_CODE).addIgnore(IGNORED_EXIT_CODE);
        if (oneIn(2)) {
            spec.getCheckpointBuilder().setIntervalMillis(1_000);
            spec.getStallBuilder().setTimeoutMillis(1_000);
        }
        spec.setTimeLimitMillis(oneIn(4) ? 6_000 : 0);
        spec.setDeadlineMillis(oneIn(3) ? timeMillis + 8_000 + random.nextInt(20_000) : 0);
        if (oneIn(5)) {
            spec.getArrayBuilder().setIndices(oneIn(2) ? "0" : "0-1").setSucceedOnAny(oneIn(2));
        }
        if (oneIn(6)) {
            spec.addRegions(RandomResources.PEER);
        }
        vary(spec.getGroupsBuilder(0));
        return Optional.of(Commands.submit("j" + state.revision(), spec.build()));
    }

    private void vary(TaskGroup.Builder group) {
        group.setMinCount(oneIn(3) ? 1 : 0).setSpares(oneIn(4) ? 1 : 0).setLeader(oneIn(3));
        if (oneIn(5)) {
            group.getResourcesBuilder().setPooledMemoryBytes(1);
        }
        if (oneIn(5)) {
            group.getSizingBuilder()
                    .addRetryMemoryBytes(200)
                    .getGrantedBuilder()
                    .setMemoryBytes(100);
            group.getSizingBuilder().getRequestedBuilder().setMemoryBytes(300);
        }
    }

    /** Starts, grows, completes, moves or preempts a gang. */
    Optional<Envelope> plan() {
        return any(List.copyOf(state.jobs())).flatMap(entry -> {
            Job job = entry.job();
            if (job.getStatus().hasArray() || JobGates.isRouted(job)) {
                return Optional.of(advanceArrayOrRouted(job));
            }
            boolean waits = job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING || entry.wantsReplacements();
            return (waits || oneIn(2) ? place(entry) : evict(job)).map(Commands::plan);
        });
    }

    private Optional<GangPlacement> place(JobEntry entry) {
        String uid = entry.job().getUid();
        GangPlacement.Builder gang = Placer.place(state, uid).toBuilder().setNominate(true);
        if (entry.wantsReplacements()) {
            gang.clearPlacements()
                    .addAllPlacements(Placer.place(state, uid).getPlacementsList().stream()
                            .filter(placement -> state.nominatedFor(uid).stream()
                                    .noneMatch(kept -> kept.getTask().getIndex() == placement.getIndex()))
                            .toList());
        } else if (gang.getPlacementsCount() == 1 && oneIn(2)) {
            // The gang takes the cores of another, and is nominated until they are free.
            any(bound(""))
                    .ifPresent(victim -> gang.addEvictions(Plans.evict(victim))
                            .getPlacementsBuilder(0)
                            .setNode(victim.getNode())
                            .setNodeEpoch(state.node(victim.getNode())
                                    .orElseThrow()
                                    .node()
                                    .getStatus()
                                    .getEpoch())
                            .setClaim(victim.getClaim()));
        }
        return gang.getPlacementsCount() == 0 ? Optional.empty() : Optional.of(gang.build());
    }

    private Optional<GangPlacement> evict(Job job) {
        return any(bound(job.getUid())).flatMap(allocation -> switch (random.nextInt(6)) {
            case 0 -> Optional.of(Placer.move(state, job.getUid(), List.of(allocation)));
            case 1 -> Optional.of(Placer.leave(state, job.getUid(), List.of(allocation)));
            case 2 ->
                Optional.of(GangPlacement.newBuilder()
                        .addEvictions(Plans.evict(allocation))
                        .build());
            default -> Optional.empty();
        });
    }

    /** Returns the bound allocations of a job, or those of all jobs for an empty uid. */
    private List<Allocation> bound(String uid) {
        return state.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                .filter(allocation -> allocation.getTask().getJobUid().startsWith(uid))
                .toList();
    }

    private Envelope advanceArrayOrRouted(Job job) {
        Envelope.Builder command = Envelope.newBuilder();
        if (job.getStatus().hasArray()) {
            JobArrays.queued(job).stream()
                    .limit(1 + random.nextInt(2))
                    .forEach(reconcile(command, job)::addCreateElements);
        } else if (!JobGates.isRemote(job)) {
            command.getRouteJobBuilder()
                    .setJobUid(job.getUid())
                    .setGeneration(job.getGeneration())
                    .getRoutingBuilder()
                    .setRegion(RandomResources.PEER)
                    .setHistoryId("peer");
        } else {
            ReportDispatches.Entry.Builder entry =
                    command.getReportDispatchesBuilder().setHistoryId("peer").addEntriesBuilder();
            entry.setJobUid(job.getUid())
                    .getReportBuilder()
                    .setDispatchId(job.getStatus().getRouting().getDispatchId())
                    .setState(
                            oneIn(2)
                                    ? DispatchState.DISPATCH_STATE_ACCEPTED
                                    : DispatchState.forNumber(random.nextInt(4)))
                    .setPhaseValue(1 + random.nextInt(JobPhase.JOB_PHASE_NOMINATED_VALUE))
                    .setStartedMillis(oneIn(3) ? 0 : timeMillis);
        }
        return command.build();
    }

    /** Fires a job's timer, or cancels, requeues, holds, releases, resizes or stalls it. */
    Optional<Envelope> change() {
        return any(List.copyOf(state.jobs())).map(JobEntry::job).flatMap(this::change);
    }

    private Optional<Envelope> change(Job job) {
        Envelope.Builder command = Envelope.newBuilder();
        String uid = job.getUid();
        if (JobTimers.of(job, state.meta()).earliest() <= timeMillis) {
            reconcile(command, job);
            return Optional.of(command.build());
        }
        switch (random.nextInt(16)) {
            case 0, 1 ->
                command.getCancelJobBuilder()
                        .setTenant(Commands.TENANT)
                        .setJob(uid)
                        .setForce(oneIn(4));
            case 2, 3 ->
                command.getRequeueJobBuilder()
                        .setTenant(Commands.TENANT)
                        .setJob(uid)
                        .setHold(oneIn(6));
            case 4 -> hold(command, job, oneIn(2));
            case 5 -> command.mergeFrom(Commands.resize(uid, 1 + random.nextInt(3)));
            case 6, 7 ->
                command.getStallJobBuilder()
                        .setJobUid(uid)
                        .setAttempt(job.getStatus().getAttempt())
                        .addSuspectsBuilder()
                        .setGroup("worker")
                        .setIndex(random.nextInt(3));
            case 8 -> reconcile(command, job).setUnsatisfiable(oneIn(4) ? "a dependency failed" : "");
            default -> {
                if (!job.getSpec().getHeld()) {
                    return Optional.empty();
                }
                hold(command, job, false);
            }
        }
        return Optional.of(command.build());
    }

    private static void hold(Envelope.Builder command, Job job, boolean held) {
        command.getUpdateJobBuilder()
                .setTenant(Commands.TENANT)
                .setJob(job.getUid())
                .setHeld(held);
    }

    private static JobReconciliation.Builder reconcile(Envelope.Builder command, Job job) {
        return command.getReconcileJobsBuilder().addJobsBuilder().setJobUid(job.getUid());
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> Optional<T> any(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }
}
