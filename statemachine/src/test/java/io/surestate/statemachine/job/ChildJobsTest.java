package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChildJobsTest {
    private static final int CHILDREN = 3;

    private static TestCluster cluster(int level) {
        TestCluster cluster = TestCluster.with("n1", "n2", "n3", "n4");
        cluster.run(Commands.raiseLevel(level));
        return cluster;
    }

    private static JobSpec.Builder small() {
        JobSpec.Builder spec = Commands.gang(1, 10, 1);
        spec.getRetryBuilder().setMaxAttempts(2).clearBackoffMillis().clearBackoffMaxMillis();
        return spec;
    }

    private static Outcome submitChild(TestCluster cluster, Job parent, String name, JobSpec.Builder spec) {
        Envelope.Builder command = Commands.submit(name, spec.build()).toBuilder();
        command.getSubmitJobBuilder()
                .getJobBuilder()
                .getParentBuilder()
                .setUid(parent.getUid())
                .setName(parent.getName());
        return cluster.run(command.build());
    }

    @Test
    void childrenOutlastARestartOfTheirParentButNotItsEnd() {
        try (TestCluster cluster = cluster(FeatureLevels.NEWEST)) {
            Job parent = cluster.start("parent", small().setMaxChildren(1).build());
            String child =
                    submitChild(cluster, parent, "first", small()).getJob().getUid();
            assertThat(submitChild(cluster, parent, "second", small())
                            .getRejected()
                            .getMessage())
                    .contains("at most 1, the maxChildren of parent");

            cluster.reportAll(parent.getUid(), TaskState.TASK_STATE_FAILED, report -> report.setExitCode(1));
            assertThat(cluster.job(parent.getUid()).getStatus().getAttempt()).isEqualTo(2);
            assertThat(cluster.job(child).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_PENDING);

            cluster.run(Commands.cancel("parent"));
            assertThat(cluster.finished(child).getStatus())
                    .extracting("phase", "reason")
                    .containsExactly(JobPhase.JOB_PHASE_CANCELLED, "its parent parent has ended");
            TestCluster.assertRefused(
                    submitChild(cluster, parent, "late", small()), ErrorCode.ERROR_CODE_ILLEGAL_STATE);
        }
    }

    @Test
    void belowTheLevelAJobHasNoParent() {
        try (TestCluster cluster = cluster(FeatureLevels.CHILD_JOBS - 1)) {
            Job parent = cluster.submit("parent", small().build());

            assertThat(submitChild(cluster, parent, "child", small()).getJob())
                    .returns("child", Job::getName)
                    .returns(false, Job::hasParent);
        }
    }

    @Test
    void afterNoCommandDoesAChildGoOnWithoutItsParent() {
        Set<String> seen = new TreeSet<>();
        for (int seed = 0; seed < 20; seed++) {
            try (TestCluster cluster = cluster(FeatureLevels.NEWEST)) {
                Random random = new Random(seed);
                List<Job> parents = new ArrayList<>();
                for (int step = 0; step < 100; step++) {
                    List<Job> before = live(cluster);
                    act(cluster, random, parents, "j" + step);
                    check(cluster, "seed " + seed + ", step " + step, before, seen);
                }
            }
        }
        assertThat(seen)
                .contains(
                        "parent JOB_PHASE_SUCCEEDED",
                        "parent JOB_PHASE_FAILED",
                        "parent JOB_PHASE_CANCELLED",
                        "parent JOB_PHASE_CANCELLING",
                        "child JOB_PHASE_PENDING",
                        "child JOB_PHASE_RUNNING",
                        "element");
    }

    private static List<Job> live(TestCluster cluster) {
        return cluster.state().jobs().stream().map(JobEntry::job).toList();
    }

    private static void act(TestCluster cluster, Random random, List<Job> parents, String name) {
        List<Job> live = live(cluster);
        int choice = random.nextInt(20);
        Outcome outcome = Outcome.getDefaultInstance();
        if (live.isEmpty() || choice == 0) {
            JobSpec.Builder spec = small().setMaxChildren(CHILDREN);
            spec.getRetryBuilder().setMaxAttempts(1 + random.nextInt(2));
            parents.add(cluster.start(name, spec.build()));
        } else if (choice < 7) {
            JobSpec.Builder spec = small();
            if (random.nextBoolean()) {
                spec.getArrayBuilder().setIndices("0-3");
            }
            Job parent = parents.get(Math.max(0, parents.size() - 1 - random.nextInt(2)));
            outcome = submitChild(cluster, parent, name, spec);
        } else if (choice < 9) {
            Envelope.Builder cancel =
                    Commands.cancel(live.get(random.nextInt(live.size())).getUid()).toBuilder();
            cancel.getCancelJobBuilder().setForce(random.nextBoolean());
            outcome = cluster.run(cancel.build());
        } else {
            advance(cluster, random, live.get(random.nextInt(live.size())));
        }
        assertThat(outcome.getRejected().getCode()).isNotEqualTo(ErrorCode.ERROR_CODE_INTERNAL);
    }

    private static void advance(TestCluster cluster, Random random, Job job) {
        if (job.getStatus().hasArray()) {
            Envelope.Builder create = Envelope.newBuilder();
            create.getReconcileJobsBuilder()
                    .addJobsBuilder()
                    .setJobUid(job.getUid())
                    .addCreateElements(random.nextInt(4));
            cluster.run(create.build());
            return;
        }
        Task task = cluster.task(job.getUid(), 0);
        if (task.getState() == TaskState.TASK_STATE_PENDING) {
            cluster.advance(3_600_000);
            cluster.place(job.getUid());
        } else if (task.getState() == TaskState.TASK_STATE_ALLOCATED) {
            cluster.report(task, TaskState.TASK_STATE_RUNNING);
        } else if (random.nextBoolean()) {
            cluster.report(task, TaskState.TASK_STATE_SUCCEEDED);
        } else {
            cluster.report(task, TaskState.TASK_STATE_FAILED, report -> report.setExitCode(1));
        }
    }

    /** Also notes the phases in which children have lost their parents. */
    private static void check(TestCluster cluster, String at, List<Job> before, Set<String> seen) {
        List<Job> now = live(cluster);
        for (Job job : now) {
            assertThat(job.hasParent()).as(at).isEqualTo(job.getSpec().getMaxChildren() == 0);
            assertThat(job.hasParent()
                            && goesOn(cluster, job.getUid())
                            && !goesOn(cluster, job.getParent().getUid()))
                    .as(at)
                    .isFalse();
            assertThat(now)
                    .as(at)
                    .filteredOn(child ->
                            !child.hasElement() && child.getParent().getUid().equals(job.getUid()))
                    .hasSizeLessThanOrEqualTo(CHILDREN);
        }
        for (Job child : before) {
            String uid = child.getParent().getUid();
            if (child.hasParent() && !JobTimers.isEnding(child) && !goesOn(cluster, uid)) {
                Job parent = cluster.state().job(uid).map(JobEntry::job).orElseGet(() -> cluster.finished(uid));
                seen.add("parent " + parent.getStatus().getPhase());
                seen.add(
                        child.hasElement()
                                ? "element"
                                : "child " + child.getStatus().getPhase());
            }
        }
    }

    private static boolean goesOn(TestCluster cluster, String uid) {
        return cluster.state()
                .job(uid)
                .filter(entry -> !JobTimers.isEnding(entry.job()))
                .isPresent();
    }
}
