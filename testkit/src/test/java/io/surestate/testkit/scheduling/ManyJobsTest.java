package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.JobNumbers;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.CancelJobsRequest;
import io.surestate.api.v1.ChangeJobsResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.client.Endpoint;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.JvmCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists and changes of many jobs, through a follower. The cluster has no nodes, and each test has an owner of its own. */
@Tag("scheduling")
@Tag("smoke")
class ManyJobsTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    /** Beside a command's own entries, the leader may write one for the time or for expired outcomes. */
    private static final int FEW_ENTRIES = 12;

    private static JvmCluster cluster;
    private static Api api;
    private static int follower;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = JvmCluster.start(ClusterLayout.of(directory, 3));
        api = Api.of(cluster.layout());
        await().atMost(SOON).until(() -> cluster.leader().isPresent());
        follower = (cluster.leader().orElseThrow() + 1) % 3;
    }

    @AfterAll
    static void stop() {
        api.close();
        cluster.close();
    }

    private static Job submit(String owner, String name, Consumer<JobSpec.Builder> more) {
        Job.Builder job = Api.shellJob(owner + "-" + name, 1, "echo SCRIPT").toBuilder();
        JobSpec.Builder spec = job.getSpecBuilder().setHeld(true);
        spec.addAnnotationsBuilder().setKey("slurm/user").setValue(owner);
        spec.getGroupsBuilder(0).addEnvBuilder().setName("KEPT").setValue("1");
        spec.getGroupsBuilder(0).addEnvBuilder().setName("LARGE").setValue("x".repeat(1_000));
        more.accept(spec);
        return api.submit(job.build()).getJob();
    }

    /** Returns the uids, oldest first. */
    private static List<String> submit(String owner, int count) {
        ExecutorService threads = Executors.newFixedThreadPool(32);
        try {
            return IntStream.range(0, count)
                    .mapToObj(n -> CompletableFuture.supplyAsync(() -> submit(owner, "j" + n, spec -> {}), threads))
                    .toList()
                    .stream()
                    .map(submitted -> submitted.join().getUid())
                    .sorted()
                    .toList();
        } finally {
            threads.shutdown();
        }
    }

    private static String array(String owner, String indices) {
        return JobNumbers.of(
                submit(owner, "sweep", spec -> spec.getArrayBuilder().setIndices(indices))
                        .getUid());
    }

    private static CommandOutput run(String line) {
        return CommandOutput.of(cluster.layout().endpoint(follower).toString(), ("--timeout 1m " + line).split(" "));
    }

    private static List<String> lines(String line) {
        CommandOutput output = run(line);
        assertThat(output.code()).as("%s: %s", line, output.err()).isZero();
        return output.out().lines().toList();
    }

    private static List<String> inFewEntries(String line) {
        long before = api.status().getRevision();
        List<String> lines = lines(line);
        assertThat(api.status().getRevision() - before).as(line).isBetween(1L, (long) FEW_ENTRIES);
        return lines;
    }

    private static ListJobsRequest.Builder of(String owner) {
        return ListJobsRequest.newBuilder().setFilter(JobFilter.newBuilder().addOwners(owner));
    }

    private static ListJobsResponse list(Api through, ListJobsRequest.Builder request) {
        return through.client().call(JobsGrpc.getListJobsMethod(), request.build(), SOON);
    }

    private static ChangeJobsResponse cancel(String id, List<String> jobs) {
        return api.client()
                .call(
                        JobsGrpc.getCancelJobsMethod(),
                        CancelJobsRequest.newBuilder()
                                .setHeader(RequestHeader.newBuilder().setRequestId(id))
                                .addAllJobs(jobs)
                                .build(),
                        SOON);
    }

    @Test
    void aQueueOfSeveralPagesIsListedInOrderAndChangedInFewEntries() {
        List<String> uids = submit("deep", 1_200);
        List<String> ids = uids.stream().map(JobNumbers::of).toList();
        api.cancel(uids.get(1_100));
        List<String> waiting = new ArrayList<>(ids);
        waiting.remove(1_100);

        assertThat(lines("slurm squeue -h -u deep -o %i")).isEqualTo(waiting);
        List<String> all = lines("slurm squeue -h -u deep -t all -o %i");
        assertThat(all.get(0)).isEqualTo(ids.get(1_100));
        assertThat(all.subList(1, all.size())).isEqualTo(waiting);

        inFewEntries("slurm scontrol update JobId=" + String.join(",", waiting) + " TimeLimit=7");
        assertThat(lines("slurm squeue -h -u deep -o %l")).hasSize(1_199).containsOnly("7:00");

        inFewEntries("slurm scancel -u deep -t PD");
        assertThat(lines("slurm sacct -nXP -u deep -s CA -S now-1hour -E now+1minute -o State"))
                .hasSize(1_200)
                .containsOnly("CANCELLED");
    }

    @Test
    void aRangeMayNameElementsThatAreCancelledOrDoNotExist() {
        String id = array("beyond", "0-49999");

        inFewEntries("slurm scancel " + id + "_[100-49999]");
        CommandOutput beyond = run("slurm scancel " + id + "_[50-99999]");

        assertThat(beyond.code()).isZero();
        assertThat(beyond.err()).isEmpty();
        assertThat(lines("slurm squeue -h -r -u beyond -o %K")).hasSize(50);
        assertThat(lines("slurm sacct -nXP -j " + id + "_[47-52,70-74] -o JobID,State"))
                .hasSize(11)
                .contains(id + "_49|PENDING", id + "_50|CANCELLED", id + "_74|CANCELLED");
    }

    @Test
    void rangesOfElementsAreChangedInFewEntries() {
        String id = array("ranges", "0-99999");

        assertThat(inFewEntries("job update " + id + "_[10-109] --priority 5"))
                .hasSize(100)
                .startsWith("ranges-sweep_10 updated");
        inFewEntries("slurm scancel " + id + "_[100-99989]");
        assertThat(inFewEntries("job cancel ranges-sweep_[5-200]"))
                .hasSize(95)
                .startsWith("ranges-sweep_5 cancelled")
                .endsWith("ranges-sweep_99 cancelled");

        assertThat(lines("slurm squeue -h -u ranges -o %K")).containsExactly("0-4,99990-99999");
        assertThat(run("slurm scancel -v " + id + "_[99990-100001]").err())
                .contains(id + "_100000: Invalid job id specified", id + "_100001: Invalid job id specified");
        assertThat(lines("slurm squeue -h -u ranges -o %K")).containsExactly("0-4");
    }

    @Test
    void aRefusalKeepsNoOtherJobAndARepeatedRequestGetsTheSameAnswer() {
        String array = array("mixed", "0-9");
        String job = submit("mixed", "one", spec -> {}).getUid();
        List<String> jobs = List.of("absent", array + "_[9-3]", job + "_[1-2]", array + "_[0-9]", job);

        ChangeJobsResponse reply = cancel("mixed", jobs);

        assertThat(reply.getResultsList())
                .extracting(result -> result.getError().getCode())
                .containsExactly(
                        ErrorCode.ERROR_CODE_NOT_FOUND,
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        ErrorCode.ERROR_CODE_UNSPECIFIED,
                        ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(list(api, of("mixed")).getJobsList()).isEmpty();
        assertThat(cancel("mixed", jobs)).isEqualTo(reply);
    }

    @Test
    void requestsBeyondTheLimitsAreRefused() {
        assertThatThrownBy(() -> cancel("many", Collections.nCopies(ApiLimits.JOBS_PER_REQUEST_MAX + 1, "a")))
                .hasMessageContaining("jobs: 501");
        assertThatThrownBy(() -> cancel("ranges", Collections.nCopies(ApiLimits.RANGES_PER_REQUEST_MAX + 1, "a_[1]")))
                .hasMessageContaining("ranges in jobs: 21");
        ListJobsRequest.Builder wide = of("wide");
        wide.getFilterBuilder().addAllNodes(Collections.nCopies(ApiLimits.FILTER_VALUES_MAX + 1, "n"));
        assertThatThrownBy(() -> list(api, wide)).hasMessageContaining("filter.nodes: 1001");
    }

    @Test
    void aSummaryHasNoScriptAndOnlyTheVariablesThatWereAskedFor() {
        submit("slim", 1);

        assertThat(list(api, of("slim")).toString()).contains("SCRIPT", "LARGE");
        assertThat(list(api, of("slim").setSummary(true).addVariables("KEPT")).toString())
                .contains("KEPT")
                .doesNotContain("SCRIPT", "LARGE");
    }

    @Test
    void aBriefJobHasWhatAQueueShows() {
        submit("brief", 1);

        assertThat(list(api, of("brief").setSummary(true).setBrief(true).addVariables("KEPT"))
                        .toString())
                .contains("slurm/user", "held: true")
                .doesNotContain("KEPT", "command", "retry");
    }

    @Test
    void aJobThatWasSubmittedEarlyAndEndedLateIsInTheWindow() {
        String early = submit("window", "long", spec -> {}).getUid();
        long ended = api.cancel(submit("window", "short", spec -> {}).getUid())
                .getJob()
                .getStatus()
                .getFinishedMillis();
        await().atMost(SOON)
                .until(() ->
                        submit("clock", "j" + System.nanoTime(), spec -> {}).getCreatedMillis() > ended);
        long start = api.cancel(early).getJob().getStatus().getFinishedMillis();
        ListJobsRequest.Builder request = of("window").setIncludeFinished(true);
        request.getFilterBuilder().setStartMillis(start);

        assertThat(list(api, request).getJobsList()).extracting(Job::getUid).containsExactly(early);
    }

    /** Each server gets one page, and none has the view of the one before. A job ends between all pages. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aListGoesOnOnAnotherServerAndMissesNoJob(boolean oldestFirst) {
        String owner = "moving-" + oldestFirst;
        List<String> uids = submit(owner, 6);
        cancel(owner, uids.subList(0, 3));
        List<String> listed = new ArrayList<>();
        List<ListJobsResponse> pages = new ArrayList<>();
        ListJobsRequest.Builder request = of(owner).setIncludeFinished(true).setOldestFirst(oldestFirst);
        request.getPageBuilder().setSize(2);
        for (Endpoint server : cluster.layout().endpoints()) {
            try (Api one = new Api(List.of(server))) {
                pages.add(list(one, request));
                ListJobsResponse page = pages.get(pages.size() - 1);
                page.getJobsList().forEach(job -> listed.add(job.getUid()));
                request.getPageBuilder()
                        .setToken(page.getPage().getNextPageToken())
                        .setSize(pages.size() == 1 ? 2 : 10);
                api.cancel(uids.get(6 - pages.size()));
                cluster.layout().endpoints().forEach(ManyJobsTest::awaitApplied);
            }
        }

        assertThat(listed).containsAll(uids);
        assertThat(oldestFirst ? listed : uids).isEqualTo(uids);
        assertThat(pages)
                .extracting(ListJobsResponse::getRevision)
                .containsOnly(pages.get(0).getRevision());
        assertThat(pages).extracting(page -> page.getPage().getContinued()).containsExactly(false, true, true);
    }

    /** A linearizable read returns once its server has applied all that was committed. */
    private static void awaitApplied(Endpoint server) {
        try (Api one = new Api(List.of(server))) {
            list(one, of("nobody"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--owner ,", "--class a,,b", "--node n[3-1]", "--node ,"})
    void aMalformedFilterListsNothing(String option) {
        CommandOutput output = run("job list " + option);

        assertThat(output.code()).isEqualTo(2);
        assertThat(output.err()).contains(option.split(" ", -1)[0]);
    }

    @Test
    void aRangeWithoutElementsIsRefused() {
        String id = array("absent", "0-29");

        assertThat(cancel("absent", List.of(id + "_[50-60]", id + "_[29-60]")).getResultsList())
                .extracting(result -> result.getError().getMessage())
                .containsExactly("indices: \"50-60\" (expected: some of \"0-29\")", "");
    }

    @Test
    void aReversedWindowAndATokenOfAFutureRevisionAreRefused() {
        String token = Base64.getUrlEncoder().encodeToString("999999999/L".getBytes(StandardCharsets.UTF_8));
        JobFilter.Builder reversed = JobFilter.newBuilder().setStartMillis(9).setEndMillis(3);

        assertThatThrownBy(
                        () -> list(api, of("a").setPage(PageRequest.newBuilder().setToken(token))))
                .hasMessageContaining("INVALID_ARGUMENT: page.token");
        assertThatThrownBy(() -> list(api, ListJobsRequest.newBuilder().setFilter(reversed)))
                .hasMessageContaining("INVALID_ARGUMENT: filter.startMillis");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"X", "L17", "A0000000000000001-000000", "F0000000000000000-000000", "L7fffffffffffffff-ffffff"})
    void aForgedPageTokenIsRefused(String key) {
        String token = Base64.getUrlEncoder().encodeToString(("1/" + key).getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> list(
                        api,
                        of("a").setIncludeFinished(true)
                                .setPage(PageRequest.newBuilder().setToken(token))))
                .hasMessageContaining("INVALID_ARGUMENT: page.token");
    }
}
