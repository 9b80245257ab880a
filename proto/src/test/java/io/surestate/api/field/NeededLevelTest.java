package io.surestate.api.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NeededLevelTest {
    private static final Map<String, Integer> LEVELS = Map.of("priority", 98, "groups.resources.memory", 99);

    /** Returns the fields as if only those of {@link #LEVELS} declared a level. */
    private static List<DeclaredField> declared(List<DeclaredField> fields) {
        return fields.stream()
                .map(field -> new DeclaredField(
                        field.path(),
                        field.descriptor(),
                        JobField.newBuilder()
                                .setLevel(LEVELS.getOrDefault(field.path(), 0))
                                .build(),
                        declared(field.parts())))
                .toList();
    }

    private static NeededLevel needed(JobSpec.Builder spec) {
        return NeededLevel.ANY.raisedBy(spec.build(), NeededLevel.withLevels(declared(DeclaredField.ofSpec())));
    }

    @Test
    void aJobNeedsTheHighestLevelOfTheFieldsThatItSetsAtAnyDepth() {
        JobSpec.Builder spec = JobSpec.newBuilder();
        spec.addGroupsBuilder().getResourcesBuilder().setCpuMillicores(1);
        assertThat(needed(spec)).isEqualTo(NeededLevel.ANY);

        assertThat(needed(spec.setPriority(1))).isEqualTo(new NeededLevel(98, "priority"));

        spec.addGroupsBuilder().getResourcesBuilder().setMemoryBytes(1);
        assertThat(needed(spec)).isEqualTo(new NeededLevel(99, "groups.resources.memory"));
    }
}
