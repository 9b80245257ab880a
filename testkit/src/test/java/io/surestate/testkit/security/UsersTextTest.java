package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job has control characters wherever it takes free text, and another person looks at it. */
@Tag("slow")
class UsersTextTest {
    private static final String HOSTILE = "a\033[2J\r\nforged\177\u009b\u202e\udb40\udc41z";

    private static JvmCluster cluster;
    private static InProcessSsctl ssctl;

    @BeforeAll
    static void start(@TempDir Path directory) {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        cluster = JvmCluster.start(layout);
        ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        Job.Builder job = Api.shellJob("hostile", 1, HOSTILE).toBuilder();
        job.getSpecBuilder().addLabelsBuilder().setKey("label").setValue(HOSTILE);
        for (String key : new String[] {"note", "slurm/job-name", "slurm/comment"}) {
            job.getSpecBuilder().addAnnotationsBuilder().setKey(key).setValue(HOSTILE);
        }
        job.getSpecBuilder().getGroupsBuilder(0).setWorkingDir("/" + HOSTILE);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .addDataSetsBuilder()
                .setName("set")
                .setPath("/" + HOSTILE)
                .setVersion(HOSTILE);
        try (Api api = Api.of(layout)) {
            api.submit(job.build());
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void assertIsText(String printed) {
        assertThat(printed.codePoints().filter(Names::isControl)).as(printed).allMatch(control -> control == '\n');
        assertThat(printed.lines()).noneMatch(line -> line.strip().startsWith("forged"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job get hostile",
                "job get hostile -o json",
                "job get hostile -o yaml",
                "slurm squeue -o %j,%k,%Z",
                "slurm squeue --json",
                "slurm sacct -a -P -o jobname,comment,workdir",
                "slurm scontrol show job",
            })
    void everyViewShowsItAsText(String command) {
        InProcessSsctl.Result result = ssctl.run(command);

        assertThat(result.out()).as(result.err()).contains("forged");
        assertIsText(result.out() + result.err());
    }

    @Test
    void anErrorShowsItAsText() {
        assertIsText(ssctl.run("job get --no\033[2Jsuch").err());
        assertIsText(ssctl.run("slurm squeue --no\033[2Jsuch").err());
    }

    @Test
    void programsReadTheSameValue() throws IOException {
        assertThat(new ObjectMapper()
                        .readTree(ssctl.succeed("job get hostile -o json"))
                        .findValuesAsText("label"))
                .containsOnly(HOSTILE);
        assertThat(new YAMLMapper()
                        .readTree(ssctl.succeed("job get hostile -o yaml"))
                        .findValuesAsText("label"))
                .containsOnly(HOSTILE);
    }

    @Test
    void theCallersOwnFormatKeepsItsColours() {
        assertThat(ssctl.succeed("slurm squeue -h -o \033[31m%T\033[0m")).contains("\033[31mPENDING\033[0m");
    }
}
