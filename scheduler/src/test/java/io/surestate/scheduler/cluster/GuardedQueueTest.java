package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.ResourceUsage;
import io.surestate.api.v1.Telemetry;
import io.surestate.api.v1.TenantStatus;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The telemetry of these tests throws when it is asked for an image, so a pass fails on each job that has one. */
class GuardedQueueTest {
    private final VirtualCluster cluster = new TestCluster().nodes(2, "h", 4).cluster;
    private final List<JobFailure> failures = new ArrayList<>();
    private final GuardedQueue queue = new GuardedQueue(new ClusterQueue(new SplittableRandom(1)), failures::add);
    private final List<Job> changed = new ArrayList<>();
    private Runnable fault = () -> {
        throw new IllegalStateException("injected");
    };

    private final NodeSignals signals = new NodeSignals() {
        @Override
        public Set<Rule> pressure(String node) {
            return Set.of();
        }

        @Override
        public Telemetry of(String node) {
            return Telemetry.getDefaultInstance();
        }

        @Override
        public boolean hasImages(String node, List<String> references) {
            fault.run();
            return false;
        }
    };

    GuardedQueueTest() {
        cluster.onJobChange(changed::add);
    }

    private Job submit(String name, boolean faulty) {
        Job.Builder job = job("t", name, 1, 1, HOUR);
        job.getSpecBuilder().getGroupsBuilder(0).setImage(faulty ? "registry.example/a:1" : "");
        return cluster.submit(job.build());
    }

    private void settle() {
        sync();
        while (queue.loaded().nextPlanMillis() <= cluster.timeMillis()) {
            queue.plan(signals).ifPresent(plan -> {
                cluster.commit(plan);
                sync();
                queue.run(present -> present.planned(plan, Map.of()));
            });
        }
    }

    private void sync() {
        queue.follow(cluster.state(), cluster.timeMillis(), List.copyOf(changed));
        changed.clear();
    }

    private List<String> running() {
        return cluster.state().jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)
                .map(Job::getName)
                .toList();
    }

    @Test
    void aPassThatThrowsCostsOneJobWhichSaysWhy() {
        submit("before", false);
        Job faulty = submit("faulty", true);
        submit("after", false);

        settle();

        assertThat(running()).containsExactly("before", "after");
        assertThat(failures).extracting(JobFailure::uid).containsExactly(faulty.getUid());
        PublishedQueue published = queue.loaded().published();
        assertThat(published.setAside().size()).isOne();
        assertThat(published.waits().waitReason(faulty).getCode()).isEqualTo(WaitCode.WAIT_CODE_SCHEDULER_ERROR);
        assertThat(published.waits().reason(faulty.getUid()).orElseThrow())
                .contains("IllegalStateException")
                .doesNotContain("injected");
    }

    @Test
    void aStackOverflowCostsOneJobToo() {
        fault = () -> fault.run();
        submit("faulty", true);
        submit("after", false);

        settle();

        assertThat(running()).containsExactly("after");
    }

    @Test
    void theJobIsTriedAgainAfterFiveMinutes() {
        submit("faulty", true);
        settle();
        cluster.advance(cluster.timeMillis() + SetAsideJobs.RETRY_MILLIS);
        settle();
        assertThat(failures).hasSize(2);

        fault = () -> {};
        cluster.advance(cluster.timeMillis() + SetAsideJobs.RETRY_MILLIS - 1);
        settle();
        assertThat(running()).isEmpty();
        cluster.advance(queue.loaded().nextPlanMillis());
        settle();

        assertThat(running()).containsExactly("faulty");
        assertThat(queue.loaded().published().setAside().size()).isZero();
    }

    @Test
    void aThousandJobsOfOneFaultyRequestCostTwoFailures() {
        IntStream.range(0, 1_000).forEach(i -> submit("faulty-" + i, true));
        submit("after", false);

        settle();

        assertThat(running()).containsExactly("after");
        assertThat(failures).hasSize(2);
        assertThat(queue.loaded().published().setAside().size()).isEqualTo(1_000);
    }

    @Test
    void anErrorThatConcernsNoJobIsThrownAndTheNextQueueKnowsTheUsage() {
        submit("runs", false);
        settle();
        submit("next", false);
        sync();

        assertThatThrownBy(() -> queue.run(present -> fault.run())).hasMessage("injected");
        settle();

        assertThat(running()).containsExactly("runs", "next");
        assertThat(failures).isEmpty();
        assertThat(queue.loaded().snapshot(job -> false, 0).tenants())
                .flatExtracting(TenantStatus::getResourcesList)
                .filteredOn(usage -> usage.getResource().equals("gpu"))
                .extracting(ResourceUsage::getUsed)
                .containsExactly(2_000L);
    }
}
