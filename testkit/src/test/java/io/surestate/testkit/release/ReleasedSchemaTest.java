package io.surestate.testkit.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the protobuf numbers with those of the last release. At a release, {@code -Dreleased.write} records them. */
class ReleasedSchemaTest {
    /** Servers and agents write these messages to disk, beside those of the log. */
    private static final List<String> STORED = List.of(
            "Allocation",
            "AuditRecord",
            "BackupInfo",
            "CapacityChange",
            "ClusterMeta",
            "ConfigResource",
            "DesiredState",
            "Hold",
            "Job",
            "JobEvent",
            "Node",
            "SecretValues",
            "Task",
            "TaskUsage");

    @Test
    void noNumberChangesItsMeaningAndStoredMessagesKeepTheirFields() throws Exception {
        FileDescriptorSet current = Schema.currentFiles();
        Schema released = Schema.released();
        Set<String> stored =
                released.reachableFrom("surestate[.](log[.].*|api[.]v1[.](" + String.join("|", STORED) + "))");

        assertThat(stored)
                .containsAll(STORED.stream().map("surestate.api.v1."::concat).toList());
        assertThat(released.breaks(new Schema(current), stored)).isEmpty();
        if (Boolean.getBoolean("released.write")) {
            Files.write(Schema.RELEASED, current.toByteArray());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            field {name: "a" number: 1 type: TYPE_INT32} field {name: "b" number: 2}    | false |
            field {name: "a" number: 1 type: TYPE_INT64}                                | false | 1 was LABEL_OPTIONAL TYPE_INT32 a, and is LABEL_OPTIONAL TYPE_INT64 a
            field {name: "a" number: 1 type: TYPE_INT32 label: LABEL_REPEATED}          | false | 1 was LABEL_OPTIONAL TYPE_INT32 a, and is LABEL_REPEATED TYPE_INT32 a
            field {name: "b" number: 1 type: TYPE_INT32}                                | false | 1 was LABEL_OPTIONAL TYPE_INT32 a, and is LABEL_OPTIONAL TYPE_INT32 b
            field {name: "a" number: 2 type: TYPE_INT32}                                | false | a is gone, and 1 is not reserved
            reserved_range {start: 1 end: 2}                                            | false |
            reserved_range {start: 1 end: 2}                                            | true  | a is stored, and is gone
            """)
    void findsEachChangeOfAField(String later, boolean stored, String problem) throws IOException {
        Schema before = message("field {name: 'a' number: 1 type: TYPE_INT32}");

        assertThat(before.breaks(message(later), stored ? Set.of("p.M") : Set.of()))
                .isEqualTo(problem == null ? List.of() : List.of("p.M: " + problem));
    }

    @Test
    void findsAFreedNumberAndAChangeInsideAStoredMessage() throws IOException {
        String field = "field {name: 'e' number: 1 type_name: '.p.M.E'}";
        Schema before =
                message(field + "reserved_range {start: 2 end: 3} enum_type {name: 'E' value {name: 'A' number: 1}}");

        assertThat(before.breaks(
                        message(field + "enum_type {name: 'E' reserved_range {start: 1 end: 1}}"),
                        before.reachableFrom("p.M")))
                .containsExactly("p.M: 2 is no longer reserved", "p.M.E: A is stored, and is gone");
        assertThat(before.breaks(new Schema(FileDescriptorSet.getDefaultInstance()), Set.of("p.M")))
                .containsExactly("p.M is stored, and is gone");
    }

    private static Schema message(String members) throws IOException {
        return new Schema(TextFormat.parse(
                "file {package: 'p' message_type {name: 'M' " + members + "}}", FileDescriptorSet.class));
    }
}
