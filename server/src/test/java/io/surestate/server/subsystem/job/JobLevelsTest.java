package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.surestate.api.field.NeededLevel;
import io.surestate.api.v1.JobSpec;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobLevelsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            priority: 5 groups {image: "/local" resources {auto: AUTO_SIZE_NONE}} | 1  | 1  | ''
            time_limit_millis: 1000                                              | 6  | 1  | ''
            groups {image: "python"}                                             | 8  | 1  | ''
            groups {} groups {resources {devices {capabilities: "crypto"}}}      | 8  | 8  | groups.resources.devices.capabilities
            groups {resources {auto: [AUTO_SIZE_NONE, AUTO_SIZE_CPU]}}           | 8  | 8  | groups.resources.auto
            groups {topology {slice_tasks: 2 spread: "node"}}                    | 9  | 1  | ''
            stall {timeout_millis: 1}                                            | 9  | 1  | ''
            stall {pattern: "step"}                                              | 10 | 10 | stall.pattern
            saves_state {}                                                       | 10 | 10 | savesState
            dependencies {after: "first+5"}                                      | 10 | 1  | ''
            job_class: "short"                                                   | 1  | 10 | class
            notify {events: NOTIFY_ON_IDLE}                                      | 11 | 8  | notify
            checkpoint {roll_back_after: 2} min_time_limit_millis: 1000          | 12 | 12 | checkpoint.rollBackAfter
            """)
    void aJobNeedsTheHighestLevelOfWhatItSets(String fields, int forServers, int forClients, String path)
            throws IOException {
        JobSpec spec = TextFormat.parse(fields, JobSpec.class);

        assertThat(JobLevels.neededBy(spec)).isEqualTo(forServers);
        assertThat(NeededLevel.forClients(spec)).isEqualTo(new NeededLevel(forClients, path));
    }
}
