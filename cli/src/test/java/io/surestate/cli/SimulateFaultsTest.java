package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulateFaultsTest {
    /** Over four days, b is down from hour 30 to hour 48, and c from hour 72 on. */
    private static final String TRACE = """
            [{"node_id": "a", "event_time": 0, "event_type": "fault_start"},
             {"node_id": "a", "event_time": 0, "event_type": "fault_end"},
             {"node_id": "b", "event_time": 2, "event_type": "fault_end"},
             {"node_id": "b", "event_time": 1.25, "event_type": "fault_start", "fault_type": {"Level": "Hardware"}},
             {"node_id": "c", "event_time": 3, "event_type": "fault_start"},
             {"node_id": "c", "event_time": 4, "event_type": "fault_end"}]
            """;

    @TempDir
    private Path directory;

    private CommandRun run(String trace, String options) throws IOException {
        Path file = Files.writeString(directory.resolve("faults.json"), trace);
        return CommandRun.of(
                Map.of(),
                "",
                Stream.concat(Stream.of("simulate", "--faults", file.toString()), Stream.of(options.split(" ")))
                        .toArray(String[]::new));
    }

    @Test
    void aSpareSavesTheWaitForARepair() throws IOException {
        CommandRun run = run(
                TRACE,
                "--job-nodes 2 --node-devices 1 --spares 0 --checkpoint-interval 12h --checkpoint-time 0 --detection-time 1h --restart-time 2h");

        // It starts in hours 1 to 3 and 48 to 50, saves at 15 and 27, fails at 30, and b's peer waits from 31 to 48.
        assertThat(run.out())
                .containsPattern("work +140\\.00 ")
                .containsPattern("start-up +8\\.00 ")
                .containsPattern("stall +2\\.00 ")
                .containsPattern("spare +1\\.00 ")
                .containsPattern("lost work +6\\.00 .* b")
                .containsPattern("down or in repair +18\\.00 .* b")
                .containsPattern("free while jobs waited +17\\.00 ")
                .containsPattern("total +192\\.00 ");
        assertThat(run(TRACE, "--job-nodes 2 --spares 0,1 --checkpoint-interval 10m")
                        .out())
                .containsPattern("\n0 +10m +79\\.\\d\\d% ")
                .containsPattern("\n1 +10m +9[78]\\.\\d\\d% ");
    }

    @Test
    void theCausesOfEachReplayAddUpToItsNodes() throws IOException {
        Random random = new Random(1);
        List<String> events =
                new ArrayList<>(List.of("{\"node_id\": 0, \"event_time\": 12, \"event_type\": \"fault_start\"}"));
        for (int fault = 0; fault < 300; fault++) {
            String event =
                    "{\"node_id\": " + random.nextInt(20) + ", \"event_time\": %s, \"event_type\": \"fault_%s\"}";
            double day = 10 * random.nextDouble();
            events.add(event.formatted(day, "start"));
            events.add(event.formatted(day + random.nextDouble() / 4, "end"));
        }

        JsonNode replays = new ObjectMapper()
                .readTree(run(events.toString(), "--cluster-nodes 30 --job-nodes 22 -o json")
                        .out())
                .get("replays");

        assertThat(replays.get(0).at("/losses/causes/1/deviceHours").asDouble() % 1)
                .isPositive();
        assertThat(replays)
                .hasSize(12)
                .allSatisfy(replay -> assertThat(
                                replay.at("/losses/capacityDeviceHours").asDouble())
                        .isCloseTo((22 + replay.get("spares").asInt()) * 8 * 12 * 24, within(1e-6)));
    }

    @Test
    void readsAFileAsWindowsSavesIt() throws IOException {
        assertThat(run("\uFEFF" + TRACE.replace("\n", "\r\n"), "--job-nodes 2").out())
                .isNotEmpty()
                .isEqualTo(run(TRACE, "--job-nodes 2").out());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "event_time": 2,  | "event_time": "soon", | faults.json:3: event_time
            "event_time": 3,  | "event_time": -3,     | faults.json:5: event_time
            "event_time": 2,  | "event_time": 1,      | faults.json:3: event_type
            "node_id": "c"    | "node": "c"           | faults.json:5: node_id: missing
            "fault_end"}]     | "repaired"}]          | faults.json:6: event_type
            "fault_end"}]     | "fault_end"}          | malformed
            [{                | {                     | faults.json:1: not a list
            """)
    void namesTheLineAndFieldOfABadFile(String good, String bad, String message) throws IOException {
        CommandRun run = run(TRACE.replace(good, bad), "--job-nodes 2");

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains(message);
    }

    @Test
    void refusesMoreNodesThanTheClusterHas() throws IOException {
        assertThat(run(TRACE, "--job-nodes 4").err()).contains("--job-nodes");
        assertThat(run(TRACE, "--job-nodes 2 --spares 2").err()).contains("--spares");
    }

    /** With restarts that cost nothing, the job must run whenever the healthy nodes of the racks hold all its slices. */
    @Test
    void aJobOfSlicesRunsExactlyWhileItsRacksHoldIt() throws IOException {
        Random random = new Random(1);
        int days = 200;
        int[][] healthy = new int[days][4];
        List<String> events = new ArrayList<>();
        for (int day = 0; day < days; day++) {
            for (int node = 0; node < 24; node++) {
                if (day == days - 1 || random.nextInt(8) == 0) {
                    String event =
                            "{\"node_id\": " + (100 + node) + ", \"event_time\": %d, \"event_type\": \"fault_%s\"}";
                    events.add(event.formatted(day, "start"));
                    events.add(event.formatted(day + 1, "end"));
                } else {
                    healthy[day][node / 6]++;
                }
            }
        }

        JsonNode replays = new ObjectMapper()
                .readTree(run(
                                events.toString(),
                                "--rack-nodes 6 --slice-nodes 2,3,5,6 --checkpoint-interval 1h --checkpoint-time 0 --detection-time 0 --restart-time 0 -o json")
                        .out())
                .get("replays");

        assertThat(replays).hasSize(16).allSatisfy(replay -> {
            int slice = replay.get("sliceNodes").asInt();
            int slices = (4 - replay.get("spareRacks").asInt()) * (6 / slice);
            double running = Stream.of(healthy)
                    .filter(racks ->
                            IntStream.of(racks).map(nodes -> nodes / slice).sum() >= slices)
                    .mapToDouble(day -> 1)
                    .sum();
            assertThat(replay.get("effective").asDouble()).isCloseTo(running / days, within(1e-9));
            assertThat(replay.at("/losses/capacityDeviceHours").asDouble()).isCloseTo(24 * 8 * days * 24, within(1e-6));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "--rack-nodes 0, --rack-nodes",
        "--slice-nodes 1, --rack-nodes",
        "--rack-nodes 2 --slice-nodes 3, --slice-nodes",
        "--rack-nodes 2 --spare-racks 1, --spare-racks",
        "--rack-nodes 2 --spares 1, --spares"
    })
    void refusesRacksThatDoNotFit(String options, String named) throws IOException {
        assertThat(run(TRACE, options).err()).contains(named + ":");
    }
}
