package io.surestate.server.provider;

import static io.surestate.server.provider.Providers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramProvidersTest {
    @TempDir
    private Path directory;

    private long nanos;

    private PoolProvider program(String text, String keys) throws IOException {
        return Providers.open(
                directory, "program: " + Providers.script(directory.resolve("p"), text) + keys, () -> nanos);
    }

    @Test
    void aProgramGetsJsonAndAnswersWithIt() throws IOException {
        PoolProvider provider = program("""
                cat > "$0.$SURESTATE_HOOK"
                case $SURESTATE_HOOK in
                  list) echo '{"running": ["n1"]}' ;;
                  status) echo '{"off": ["n2"]}' ;;
                  add) echo '{"noCapacity": ["n2"], "message": "sold out"}'; exit 1 ;;
                esac
                """, "");
        assertThat(provider.add(request(false, "n1", "n2")))
                .isEqualTo(new PoolProvider.NoCapacity(Set.of("n2"), "sold out"));
        provider.remove(request(true, "n1"));
        assertThat(provider.list("gpu", List.of())).containsExactly("n1");
        assertThat(provider.status("gpu", List.of("n1", "n2"))).containsExactly("n2");
        assertThat(directory.resolve("p.add"))
                .content()
                .contains("\"idempotencyKey\":\"key-7\"", "\"pool\":\"gpu\"", "\"nodes\":[\"n1\",\"n2\"]");
        assertThat(directory.resolve("p.remove")).content().contains("\"force\":true");
    }

    @Test
    void nonsenseAndHangingAreFailuresAndNotEmptyAnswers() throws IOException {
        PoolProvider talker = program("echo fine", "");
        assertThatThrownBy(() -> talker.list("gpu", List.of())).hasMessageContaining("no list running");
        assertThatThrownBy(() -> talker.status("gpu", List.of("n1"))).hasMessageContaining("no list off");
        PoolProvider sleeper = program("exec tail -f /dev/null", ", timeLimit: 1s");
        assertThatThrownBy(() -> sleeper.add(request(false, "n1"))).hasMessageContaining("timed out after 1s");
    }

    @Test
    void slurmsProgramsGetAHostListAndTheResumeFile() throws IOException {
        Path resume = Providers.script(
                directory.resolve("resume"), "{ echo \"$@\"; cat \"$SLURM_RESUME_FILE\"; } > \"$0.log\"");
        Path suspend = Providers.script(directory.resolve("suspend"), "echo \"$@\" > \"$0.log\"");
        PoolProvider provider =
                Providers.open(directory, "resumeProgram: " + resume + ", suspendProgram: " + suspend, () -> nanos);
        provider.add(request(false, "n1", "n2", "n3", "n7"));
        assertThat(directory.resolve("resume.log"))
                .hasContent("n[1-3,7]\n{\"all_nodes_resume\":\"n[1-3,7]\",\"jobs\":[]}");
        provider.remove(request(false, "n2"));
        assertThat(directory.resolve("suspend.log")).hasContent("n2");
        assertThat(provider.status("gpu", List.of("n1", "n2"))).isEmpty();
        nanos += Duration.ofSeconds(30).toNanos();
        assertThat(provider.status("gpu", List.of("n1", "n2"))).containsExactly("n2");
    }

    @Test
    void onlyConfiguredNodesHaveABmc() throws IOException {
        ProviderConfig config =
                Providers.config(directory, "ipmi: {\"n[1-2]\": NODE.invalid}, user: u, passwordFile: /p");
        assertThat(config.unknownNode(List.of("n1", "n2"))).isEmpty();
        assertThat(config.unknownNode(List.of("n1", "other"))).contains("other");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    timeLimit: 1m                                        | none or several kinds
    program: /a, simulated: /b                           | none or several kinds
    program: a                                           | an absolute path
    program: /a, timeLimit: 2h                           | timeLimit
    resumeProgram: /a                                    | suspendProgram
    ipmi: {n1: bmc.invalid}                              | user or passwordFile
    ipmi: {n1: -x}, user: u, passwordFile: /p            | a malformed address of n1
    redfish: {n1: "https://u:secret@bmc.invalid/system"} | a malformed address of n1
    """)
    void aBadConfigurationIsRefused(String keys, String problem) {
        assertThatThrownBy(() -> Providers.config(directory, keys))
                .hasMessageContaining(problem)
                .hasMessageNotContaining("secret");
    }
}
