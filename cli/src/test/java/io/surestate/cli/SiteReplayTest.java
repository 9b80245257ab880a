package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay of sacct must not make Surestate look better than it is, whatever the file lacks. */
class SiteReplayTest {

    private static final String HEADING =
            "JobID|User|Account|Partition|Submit|Eligible|Start|End|TimelimitRaw|AllocTRES|ReqTRES|JobName\n";
    private static final long ORIGIN = 1_800_000_000;
    private static final int HOUR = 3_600;

    @TempDir
    Path directory;

    private static String job(int id, long submit, long start, long end, String tres, String name) {
        return "%d|ann|lab|batch|%d|%2$d|%d|%d|60|%s|%5$s|%s\n"
                .formatted(id, ORIGIN + submit, ORIGIN + start, ORIGIN + end, tres, name);
    }

    /** Four nodes run jobs of one hour, each of which has waited for eight. The file has those that had not ended at the window's start. */
    private static String standingQueue(long windowStart, String tres) {
        return IntStream.range(0, 288)
                .filter(id -> id * 900L + HOUR > windowStart)
                .mapToObj(id -> job(
                        id,
                        id < 4 ? id * 900L : Math.max(0, id * 900L - 8 * HOUR),
                        id * 900L,
                        id * 900L + HOUR,
                        tres,
                        "train"))
                .collect(Collectors.joining());
    }

    private CommandRun replay(String jobs, String options) throws IOException {
        Files.writeString(
                directory.resolve("nodes.conf"), "NodeName=big_mem[1-4] CPUs=8 RealMemory=16000 Gres=gpu:2\n");
        Path conf = Files.writeString(directory.resolve("slurm.conf"), "Include nodes.conf\n");
        Path file = Files.writeString(directory.resolve("jobs.txt"), jobs);
        return CommandRun.of(
                Map.of(),
                "",
                "simulate --workload sacct:%s --cluster slurm:%s%s"
                        .formatted(file, conf, options)
                        .split(" ", -1));
    }

    private JsonNode total(String jobs, String options) throws IOException {
        CommandRun run = replay(HEADING + jobs, " -o json" + options);
        assertThat(run.code()).as(run.err()).isZero();
        return new ObjectMapper().readTree(run.out()).at("/comparisons/0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5 * HOUR, 24 * HOUR, 60 * HOUR})
    void aStandingQueueIsAsLongInAnyWindow(int windowStart) throws IOException {
        JsonNode total = total(standingQueue(windowStart, "cpu=8,node=1"), " --policy fcfs --backfill none");

        assertThat(total.at("/surestate/meanWaitSeconds").asDouble())
                .isGreaterThan(7 * HOUR)
                .isCloseTo(total.at("/slurm/meanWaitSeconds").asDouble(), withinPercentage(5));
        assertThat(total.get("comparable").asBoolean()).isTrue();
    }

    @Test
    void thereIsNoComparisonIfTheAccountingLeftOutTheGpus() throws IOException {
        assertThat(replay(HEADING + standingQueue(0, "cpu=1,node=1"), "").out())
                .containsPattern("all +\\d+ +0 +7\\.\\dh / \\? ")
                .contains("no comparison", "AccountingStorageTRES may lack gres/gpu");
    }

    @Test
    void gpusCountIfOnlyTheirTypeWasAccounted() throws IOException {
        assertThat(total(standingQueue(0, "cpu=1,gres/gpu:h100=2,node=1"), "")
                        .at("/surestate/meanWaitSeconds")
                        .asDouble())
                .isGreaterThan(7 * HOUR);
    }

    @Test
    void aJobThatWasCancelledWhileItWaitedCompetesUntilThen() throws IOException {
        String jobs = job(1, 0, 0, HOUR, "cpu=8,node=1", "first")
                + "2|ann|lab|batch|%d|%1$d|None|%d|60||cpu=32,node=4|wide\n".formatted(ORIGIN + 10, ORIGIN + 50)
                + job(3, 20, 50, HOUR, "cpu=8,node=1", "behind");

        JsonNode total = total(jobs, " --policy fcfs --backfill none");

        assertThat(total.get("jobs").asInt()).isEqualTo(2);
        assertThat(total.at("/surestate/meanWaitSeconds").asDouble()).isEqualTo(15);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a|b", "a\nb", "\"a", "a\r\n|||||||||||b"})
    void aNameCostsAtMostItsJob(String name) throws IOException {
        String jobs = job(1, 0, 0, 60, "cpu=1,node=1", "before")
                + job(2, 0, 0, 60, "cpu=1,node=1", name)
                + job(3, 0, 0, 60, "cpu=1,node=1", "after");

        assertThat(total(jobs, "").get("jobs").asInt()).isBetween(2, 3);
    }

    @Test
    void aFileThatCannotBeReadGetsTheCommand() throws IOException {
        assertThat(replay("JobID    JobName\n-------- -------\n1        train\n", "")
                        .err())
                .contains("write the file with: TZ=UTC sacct -a -X -D -P");
    }

    @Test
    void idsThatASpreadsheetHasMadeDecimalsAreNamedAsTheCause() throws IOException {
        String jobs = job(101, 0, 0, 10, "cpu=8,node=1", "train").replace("101|ann", "101.0|ann");

        assertThat(replay(HEADING + jobs, "").err()).contains("every JobID has a dot");
    }

    @Test
    void aShortWaitKeepsItsSeconds() throws IOException {
        assertThat(replay(
                                HEADING
                                        + job(1, 0, 0, 126, "cpu=32,node=4", "a")
                                        + job(2, 0, 126, 252, "cpu=32,node=4", "b"),
                                "")
                        .out())
                .contains("63s");
    }
}
