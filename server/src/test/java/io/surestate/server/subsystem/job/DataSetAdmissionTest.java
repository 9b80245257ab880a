package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.task.DataSets;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.Job;
import io.surestate.server.fixture.LoneServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataSetAdmissionTest {
    private static Job.Builder job(String name, String path, String version) {
        Job.Builder job = LoneServer.job("a", 1, 1_000).toBuilder();
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .addDataSets(DataSet.newBuilder().setName("first").setPath("/a").setVersion("1"))
                .addDataSets(DataSet.newBuilder().setName(name).setPath(path).setVersion(version));
        return job;
    }

    private static Job admitted(Job.Builder job) {
        return JobAdmission.admit(job.build(), "t", "p");
    }

    @ParameterizedTest
    @CsvSource({
        "'',/m,1,dataSets.name",
        "a_b,/m,1,dataSets.name",
        "first,/m,1,each name once",
        "w,'',1,dataSets.path",
        "w,m,1,dataSets.path",
        "w,//.,1,dataSets.path",
        "w,/m/../n,1,dataSets.path",
        "w,/m,' ',dataSets.version"
    })
    void refusesABadDataSet(String name, String path, String version, String problem) {
        assertThatThrownBy(() -> admitted(job(name, path, version))).hasMessageContaining(problem);
    }

    @Test
    void spellingsOfOnePathShareACopyWhateverItsName() {
        assertThat(DataSets.idsOf(admitted(job("w", "//m/./n/", "1"))))
                .isEqualTo(DataSets.idsOf(admitted(job("x", "/m/n", "1"))))
                .isNotEqualTo(DataSets.idsOf(admitted(job("w", "/m/n", "2"))));
    }
}
