package io.surestate.server.subsystem.stall;

import io.surestate.api.StallPolicies;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.v1.DiagnosisOrder;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.QuietTask;
import io.surestate.api.v1.RankState;
import io.surestate.api.v1.SuspectRank;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.StallJob;
import io.surestate.manifest.Quantity;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.subsystem.node.telemetry.QuietTasks;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the jobs whose tasks are all quiet for longer than their timeout, has their nodes diagnose them, and then commits
 * the stall of a job with a policy. Until then it writes nothing, and a new leader begins anew.
 */
final class StallController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(StallController.class);
    private static final long POLL_MILLIS = 250;

    /** After this, the diagnosis does without the nodes that have not answered. */
    private static final long DIAGNOSIS_MILLIS_MAX = 20_000;

    private final ControllerContext context;
    private final QuietTasks quiet;
    private final StallMetrics metrics;

    /** By job uid. */
    private volatile Map<String, Stall> stalls = Map.of();

    private long nextPollMillis;

    /** One attempt's stall. Other threads read only the volatile fields. */
    private static final class Stall {
        private final int attempt;

        /** Also the id of its diagnosis. */
        private final long foundMillis;

        private volatile long quietMillis;
        private volatile Optional<Diagnosis> diagnosis = Optional.empty();
        private boolean proposed;

        Stall(int attempt, long foundMillis) {
            this.attempt = attempt;
            this.foundMillis = foundMillis;
        }
    }

    /** A running task, and what its node reports. */
    private record Member(int position, Task task, QuietTask report) {}

    StallController(ControllerContext context, QuietTasks quiet, StallMetrics metrics) {
        this.context = context;
        this.quiet = quiet;
        this.metrics = metrics;
    }

    /** Adds a stall that lasts to what a job uses. Any thread. */
    LiveJobUsage annotate(LiveJobUsage usage) {
        Stall stall = stalls.get(usage.getUid());
        if (stall == null) {
            return usage;
        }
        String warning =
                "stalled: " + describe(stall) + (usage.getWarning().isEmpty() ? "" : "; " + usage.getWarning());
        return usage.toBuilder()
                .setStalledMillis(stall.quietMillis)
                .setWarning(warning)
                .build();
    }

    private static String describe(Stall stall) {
        return "no progress for " + Quantity.formatDuration(stall.quietMillis - stall.quietMillis % 1_000)
                + stall.diagnosis.map(diagnosis -> "; " + diagnosis.text()).orElse("");
    }

    @Override
    public void begin(long term) {
        end();
    }

    @Override
    public void poll() {
        long now = context.clock().millis();
        if (now < nextPollMillis) {
            return;
        }
        nextPollMillis = now + POLL_MILLIS;
        ClusterState state = context.views().newest().state();
        Set<String> uids = new HashSet<>();
        quiet.forEach((node, id) -> state.allocation(node, id)
                .ifPresent(held -> uids.add(held.getTask().getJobUid())));
        Map<String, Stall> current = new HashMap<>();
        for (String uid : uids) {
            state.job(uid).flatMap(entry -> advance(entry, now)).ifPresent(stall -> current.put(uid, stall));
        }
        stalls = current;
    }

    /** Returns the job's stall, if it has one. */
    private Optional<Stall> advance(JobEntry entry, long now) {
        Job job = entry.job();
        List<Member> members = quietMembers(entry);
        long quietMillis = members.stream()
                .mapToLong(member -> member.report().getQuietMillis())
                .min()
                .orElse(0);
        boolean startedUp = members.stream().anyMatch(member -> member.report().getStartedUp());
        if (StallPolicies.of(job.getSpec())
                .filter(policy ->
                        quietMillis >= (startedUp ? policy.getTimeoutMillis() : policy.getStartupTimeoutMillis()))
                .isEmpty()) {
            return Optional.empty();
        }
        Stall stall = Optional.ofNullable(stalls.get(job.getUid()))
                .filter(known -> known.attempt == job.getStatus().getAttempt())
                .orElseGet(() -> open(job, members, now));
        stall.quietMillis = quietMillis;
        if (stall.diagnosis.isEmpty()) {
            diagnose(entry, stall, members, now);
        }
        stall.diagnosis.ifPresent(diagnosis -> {
            metrics.observe(job, diagnosis.suspects(), now);
            if (job.getSpec().hasStall() && !stall.proposed) {
                commit(job, stall, diagnosis);
            }
        });
        return Optional.of(stall);
    }

    /** The running tasks of the gang if all are quiet; none if one is not, or is about to start. */
    private List<Member> quietMembers(JobEntry entry) {
        JobStatus status = entry.job().getStatus();
        if (status.getPhase() != JobPhase.JOB_PHASE_RUNNING || status.getCompleting()) {
            return List.of();
        }
        List<Member> members = new ArrayList<>();
        int position = 0;
        for (Task task : entry.gangTasks()) {
            if (task.getState() == TaskState.TASK_STATE_ALLOCATED || task.getState() == TaskState.TASK_STATE_STARTING) {
                return List.of();
            }
            if (task.getState() == TaskState.TASK_STATE_RUNNING
                    && task.getExitState() == TaskState.TASK_STATE_UNSPECIFIED) {
                Optional<QuietTask> report = quiet.of(task.getNode(), task.getAllocationId());
                if (report.isEmpty()) {
                    return List.of();
                }
                members.add(new Member(position, task, report.get()));
            }
            position += task.getState() == TaskState.TASK_STATE_PENDING ? 0 : 1;
        }
        return Collections.unmodifiableList(members);
    }

    private Stall open(Job job, List<Member> members, long now) {
        for (Member member : members) {
            quiet.order(
                    member.task().getNode(),
                    DiagnosisOrder.newBuilder()
                            .setAllocationId(member.task().getAllocationId())
                            .setId(now)
                            .build());
        }
        return new Stall(job.getStatus().getAttempt(), now);
    }

    private void diagnose(JobEntry entry, Stall stall, List<Member> members, long now) {
        List<Member> answered = members.stream()
                .filter(member -> member.report().getDiagnosisId() == stall.foundMillis)
                .toList();
        if (answered.size() < members.size() && now - stall.foundMillis < DIAGNOSIS_MILLIS_MAX) {
            return;
        }
        // Where a launcher numbers ranks, the tasks without any only wait for those.
        boolean numbered = answered.stream()
                .flatMap(member -> member.report().getRanksList().stream())
                .anyMatch(rank -> rank.getRank() >= 0);
        List<Diagnosis.Observed> found = answered.stream()
                .flatMap(member -> member.report().getRanksList().stream()
                        .filter(rank -> !numbered || rank.getRank() >= 0)
                        .map(rank -> observed(member, rank)))
                .toList();
        List<Diagnosis.Observed> ranks = new ArrayList<>(found);
        if (!numbered) {
            ranks.addAll(ExitedRanks.ofTasks(List.copyOf(entry.gangTasks()), found));
        } else if (answered.size() == members.size() && listsAllRanks(answered)) {
            List<String> nodes =
                    entry.gangTasks().stream().map(Task::getNode).distinct().toList();
            ranks.addAll(ExitedRanks.ofLauncher(found, nodes.size() == 1 ? nodes.get(0) : ""));
        }
        ranks.sort(Comparator.comparingInt(observed -> observed.rank().getRank()));
        stall.diagnosis = Optional.of(Diagnosis.of(ranks));
        LOG.warn("Stalled job {}/{}: {}", entry.job().getTenant(), entry.job().getName(), describe(stall));
    }

    private static boolean listsAllRanks(List<Member> members) {
        Map<String, Integer> byNode = new HashMap<>();
        members.forEach(
                member -> byNode.merge(member.task().getNode(), member.report().getRanksCount(), Integer::sum));
        return byNode.values().stream().allMatch(count -> count < StallLimits.RANKS_PER_NODE_MAX);
    }

    private static Diagnosis.Observed observed(Member member, RankState state) {
        return new Diagnosis.Observed(
                SuspectRank.newBuilder()
                        .setRank(state.getRank() >= 0 ? state.getRank() : member.position())
                        .setNode(member.task().getNode())
                        .setGroup(member.task().getGroup())
                        .setIndex(member.task().getIndex())
                        .build(),
                state);
    }

    private void commit(Job job, Stall stall, Diagnosis diagnosis) {
        stall.proposed = true;
        context.proposals()
                .propose(
                        Envelope.newBuilder()
                                .setTenant(job.getTenant())
                                .setStallJob(StallJob.newBuilder()
                                        .setJobUid(job.getUid())
                                        .setAttempt(stall.attempt)
                                        .setStalledMillis(stall.quietMillis)
                                        .setDiagnosis(describe(stall))
                                        .addAllSuspects(diagnosis.suspects())),
                        (outcome, failure) -> stall.proposed = failure == null);
    }

    @Override
    public void end() {
        stalls = Map.of();
        nextPollMillis = 0;
        metrics.clear();
    }
}
