package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.IndexSet;
import io.surestate.api.LabelSelector;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.fixture.LoneServer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BatchAdmissionTest {
    private static Job job(Consumer<JobSpec.Builder> change) {
        Job.Builder job = LoneServer.job("a", 1, 1_000).toBuilder();
        change.accept(job.getSpecBuilder());
        return JobAdmission.admit(job.build(), "default", "anonymous");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5-1", "1-9:0", "-1", "1,,2", "0-100000", "4000001", "0-99999999999", "0-9%2"})
    void refusesMalformedIndices(String indices) {
        assertThatThrownBy(() -> job(spec -> spec.getArrayBuilder().setIndices(indices)))
                .isInstanceOf(Refused.class)
                .hasMessageContaining("array.indices");
    }

    @Property(tries = 200)
    void indicesSurviveTheirText(@ForAll Set<@IntRange(max = 40) Integer> indices) {
        String text = IndexSet.of(indices.stream().mapToInt(Integer::intValue)).toString();
        assertThat(IndexSet.parse(text).stream()).containsExactlyElementsOf(new TreeSet<>(indices));
    }

    @Test
    void namesTheFieldOfABadValue() {
        assertThatThrownBy(() -> job(spec -> spec.setTimeLimitMillis(-1))).hasMessageContaining("timeLimit");
        assertThatThrownBy(() -> job(spec -> spec.setDeadlineMillis(Long.MAX_VALUE)))
                .hasMessageContaining("deadline");
        assertThatThrownBy(() -> job(spec -> spec.getDependenciesBuilder().addAfter("a/b")))
                .hasMessageContaining("dependencies.after");
        assertThatThrownBy(() -> job(spec -> spec.getGroupsBuilder(0).addNodeSelector("a|")))
                .hasMessageContaining("nodeSelector");
        assertThatThrownBy(() ->
                        job(spec -> spec.addAnnotationsBuilder().setKey("k").setValue("x".repeat(20_000))))
                .hasMessageContaining("annotations");
    }

    @Test
    void refusesAPastDeadlineAndAnotherTenantsJob() {
        BatchCluster cluster = new BatchCluster();
        String foreign = cluster.submit("other", "b", spec -> {}).getUid();
        assertThat(BatchAdmission.refusal(cluster.view(), job(spec -> spec.setDeadlineMillis(1)))
                        .orElseThrow())
                .hasMessageContaining("deadline");
        assertThat(BatchAdmission.refusal(
                                cluster.view(),
                                job(spec -> spec.getDependenciesBuilder().addAfter(foreign)))
                        .orElseThrow())
                .hasMessageContaining("a job of tenant default");
    }

    @ParameterizedTest
    @CsvSource({
        "team,true",
        "!team,false",
        "team=nlp,true",
        "team == nlp,true",
        "team!=nlp,false",
        "run!=1,true",
        "run|team=cv,false",
        "run|team=nlp,true"
    })
    void selectsByLabel(String condition, boolean matches) {
        assertThat(LabelSelector.of(List.of(condition))
                        .matches(job(
                                spec -> spec.addLabelsBuilder().setKey("team").setValue("nlp"))))
                .isEqualTo(matches);
    }

    @Test
    void stopGraceIsAtMostAnHour() {
        assertThat(job(spec -> spec.setStopGraceMillis(3_600_000)).getSpec().getStopGraceMillis())
                .isEqualTo(3_600_000);
        assertThatThrownBy(() -> job(spec -> spec.setStopGraceMillis(3_600_001)))
                .hasMessageContaining("stopGrace");
    }
}
