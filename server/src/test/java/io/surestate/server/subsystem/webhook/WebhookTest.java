package io.surestate.server.subsystem.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NotifyOn;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.statemachine.job.WebhookDeliveries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookTest {
    private static final String URL = "https://hooks.example.org/team/a";

    private final WebhookConfig config = new WebhookConfig(List.of("https://hooks.example.org/team"), null);
    private final List<String> bodies = new ArrayList<>();
    private final List<String> results = new ArrayList<>();
    private final SortedMap<String, WebhookDelivery> stored = new TreeMap<>();
    private final List<List<String>> deletions = new ArrayList<>();
    private boolean commits = true;
    private long now = 1_000_000;
    private int status = 200;
    private Supplier<Answer> receiver = () -> new Answer(status, "");
    private final WebhookController controller = new WebhookController(
            "lab",
            new Destinations(config, Optional.empty()),
            () -> now,
            new Outbox(() -> stored, this::delete),
            (url, body) -> {
                bodies.add(body);
                return CompletableFuture.completedFuture(receiver.get());
            },
            results::add,
            new Random(1));

    private Job job(String uid, JobPhase phase, NotifyOn... events) {
        Job.Builder job = Job.newBuilder().setUid(uid).setName("train").setTenant("vision");
        job.getSpecBuilder().addNotifyBuilder().setUrl(URL).addAllEvents(List.of(events));
        job.getStatusBuilder()
                .setPhase(phase)
                .setStartedMillis(now)
                .setFinishedMillis(phase == JobPhase.JOB_PHASE_RUNNING ? 0 : now);
        return job.build();
    }

    private Future<?> delete(List<String> names) {
        deletions.add(names);
        if (commits) {
            stored.keySet().removeAll(Set.copyOf(names));
        }
        return CompletableFuture.completedFuture(null);
    }

    private void store(Job job) {
        WebhookDeliveries.of(job)
                .forEach((name, call) ->
                        stored.put(name, call.toBuilder().setRevision(1).build()));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1_000;
            controller.poll();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://hooks.example.org/team/a",
                "https://hooks.example.org:8443/team",
                "https://hooks.example.org.evil.example/team",
                "https://hooks.example.org@evil.example/team",
                "https://hooks.example.org/teamwork",
                "https://hooks.example.org/team/../admin",
                "https://hooks.example.org/team/%2E%2E/admin",
                "https://hooks.example.org/team/..;/admin",
                "file:///team",
                "/team",
                "mailto:a",
                "a b",
                ""
            })
    void refusesWhatIsOutsideTheAllowedUrls(String url) {
        assertThat(config.allowed(url)).isEmpty();
        assertThat(config.allowed("HTTPS://Hooks.Example.org:443/team/a?key=1")).isPresent();
    }

    @Test
    void deliversEachEventOnceAndInOrderThoughTheReceiverIsDownAtFirst() {
        controller.begin(1);
        status = 503;
        Job running = job("1-0", JobPhase.JOB_PHASE_RUNNING, NotifyOn.NOTIFY_ON_START, NotifyOn.NOTIFY_ON_END);
        store(running);
        store(job(
                "1-0",
                JobPhase.JOB_PHASE_FAILED,
                NotifyOn.NOTIFY_ON_START,
                NotifyOn.NOTIFY_ON_END,
                NotifyOn.NOTIFY_ON_FAIL));
        pass(70);
        assertThat(bodies).isNotEmpty().allMatch(body -> body.contains("lab/1-0/STARTED"));
        bodies.clear();
        status = 204;
        pass(200);
        assertThat(bodies).hasSize(2).last().asString().contains("Job vision/train failed");
        assertThat(results).containsExactly("delivered", "delivered");
    }

    @Test
    void givesUpAtOnceOnARefusalOrRedirectAndLaterOnErrors() {
        controller.begin(1);
        for (int answer : List.of(404, 302, 500)) {
            status = answer;
            store(job(answer + "-0", JobPhase.JOB_PHASE_CANCELLED, NotifyOn.NOTIFY_ON_END));
            pass(600);
        }
        assertThat(bodies).hasSize(2 + WebhookController.ATTEMPTS_MAX);
        assertThat(results).containsExactly("failed", "failed", "failed");
    }

    @Test
    void aRefusalInTheBodyFailsTheCall() {
        receiver = () -> new Answer(200, "", "code 310000");
        controller.begin(1);
        store(job("1-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END));
        pass(600);

        assertThat(bodies).hasSize(1);
        assertThat(results).containsExactly("failed");
    }

    @Test
    void aReceiverThatTakesOneCallASecondGetsThemAll() {
        AtomicLong nextFree = new AtomicLong();
        receiver = () -> {
            boolean free = now >= nextFree.get();
            nextFree.set(free ? now + 1_000 : nextFree.get());
            return new Answer(free ? 200 : 429, "1");
        };
        controller.begin(1);
        IntStream.range(0, 50)
                .forEach(job -> store(job(job + "-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END)));
        for (int step = 0; step < 750; step++) {
            now += 100;
            controller.poll();
        }
        assertThat(results).hasSize(50).containsOnly("delivered");
        assertThat(bodies).hasSizeLessThanOrEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"100", " 100 ", "Thu, 01 Jan 1970 00:18:21 GMT"})
    void waitsAsLongAsRetryAfterSaysAndLittleLonger(String header) {
        receiver = () -> new Answer(503, header);
        controller.begin(1);
        store(job("1-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END));
        pass(100);
        assertThat(bodies).hasSize(1);
        receiver = () -> new Answer(200, "");
        pass(22);
        assertThat(results).containsExactly("delivered");
    }

    @ParameterizedTest
    @ValueSource(strings = {"999999999", "soon", "-1", "99999999999999999999"})
    void noRetryAfterKeepsACallForEver(String header) {
        receiver = () -> new Answer(429, header);
        controller.begin(1);
        store(job("1-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END));
        pass(1 + (int) (WebhookController.AGE_MILLIS_MAX / 1_000));
        assertThat(results).containsExactly("failed");
    }

    @Test
    void aNewLeaderDeliversStoredEventsOfAnyAgeInOrderAndDeletesThem() {
        store(job("1-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_START, NotifyOn.NOTIFY_ON_END));
        now += 2 * WebhookController.AGE_MILLIS_MAX;
        status = 503;
        controller.begin(2);
        pass(10);
        assertThat(bodies).hasSizeGreaterThan(1).allMatch(body -> body.contains("lab/1-0/STARTED"));
        assertThat(deletions).isEmpty();
        status = 200;
        pass(60);
        assertThat(bodies).last().asString().contains("lab/1-0/FAILED");
        assertThat(results).containsExactly("delivered", "delivered");
        assertThat(stored).isEmpty();
    }

    @Test
    void aLeaderThatReturnsRepeatsOnlyWhatNoOtherHasDelivered() {
        store(job("1-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END));
        store(job("2-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END));
        status = 503;
        controller.begin(1);
        pass(1);
        controller.end();
        stored.remove("1-0-0-end");
        bodies.clear();
        status = 200;
        controller.begin(3);
        pass(10);
        assertThat(bodies).singleElement().asString().contains("lab/2-0/FAILED");
    }

    @Test
    void deletesManyDeliveriesWithOneCommandAndRepeatsItWithoutCallingAgain() {
        IntStream.range(0, 50)
                .forEach(job -> store(job(job + "-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END)));
        commits = false;
        controller.begin(1);
        for (int step = 0; step < 10; step++) {
            now += Outbox.DELETE_INTERVAL_MILLIS / 10;
            controller.poll();
        }
        assertThat(deletions).hasSize(1);
        commits = true;
        pass(5);
        assertThat(deletions).hasSize(2);
        assertThat(stored).isEmpty();
        assertThat(bodies).hasSize(50);
    }

    @Test
    void dropsStoredDeliveriesBeyondTheLimitAndToUrlsThatAreNoLongerAllowed() {
        Job.Builder elsewhere = job("0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END).toBuilder();
        elsewhere.getSpecBuilder().getNotifyBuilder(0).setUrl("https://hooks.example.org/other");
        store(elsewhere.build());
        IntStream.rangeClosed(0, WebhookController.NOTED_MAX)
                .forEach(job -> store(job(job + "-1", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END)));
        receiver = () -> new Answer(429, "600");
        controller.begin(1);
        pass(2);
        assertThat(results).containsExactly("dropped", "dropped");
        assertThat(stored).hasSize(WebhookController.NOTED_MAX).doesNotContainKey("0-0-end");
    }

    @Test
    void deliversOnlyTheEventsThatWereAskedFor() {
        store(job("2-0", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_FAIL));
        store(job("3-0", JobPhase.JOB_PHASE_SUCCEEDED, NotifyOn.NOTIFY_ON_FAIL));
        controller.begin(2);
        pass(2);

        assertThat(bodies).singleElement().asString().contains("lab/2-0/FAILED");
    }

    @Test
    void theBacklogOfOneOwnerNeitherDropsNorDelaysTheCallsOfAnother() {
        IntStream.rangeClosed(0, WebhookController.NOTED_MAX)
                .forEach(job -> store(job(job + "-1", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END)));
        store(job("z-1", JobPhase.JOB_PHASE_FAILED, NotifyOn.NOTIFY_ON_END).toBuilder()
                .setPrincipal("ada")
                .build());
        controller.begin(1);
        pass(1);

        assertThat(results).containsOnlyOnce("dropped");
        assertThat(bodies.get(1)).contains("z-1");
    }
}
