package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The playbook refuses a wrong inventory before it connects to a host. In place of SSH, {@code false} runs. */
@Tag("packaging")
class AnsibleInventoryIT {
    private static final Path SOURCE = Shell.source().toAbsolutePath();
    private static final String CONNECTS = "PLAY [Prepare the cluster]";
    private static final String INVENTORY = """
            surestate_servers: {hosts: {s1: {surestate_address: "::1"}}}
            surestate_agents: {hosts: {n1: {}}}
            all: {vars: {surestate_version: 0.3.0, surestate_packages: packages}}
            """;

    @TempDir
    Path directory;

    private Shell shell;

    @BeforeEach
    void needsAnsible() {
        shell = new Shell(directory, Map.of("ANSIBLE_SSH_EXECUTABLE", "/bin/false", "LC_ALL", "C.UTF-8"));
        assumeTrue(
                shell.run("sh -c 'command -v ansible-playbook'", 60).exit() == 0,
                "no Ansible here (Debian: ansible-core)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            all: {           | all: [                             | needs the group
            surestate_server | server                             | needs the group
            surestate_agents | surestate_agent                    | needs the group
            s1:              | s2: {}, s1:                        | 1, 3 or 5 hosts
            0.3.0            | 0.3                                | MAJOR.MINOR.PATCH
            surestate_pack   | pack                               | needs surestate_packages
            n1: {}           | n1: {surestate_agent_config: [a]}  | must be mappings
            """)
    void saysWhatIsWrong(String right, String wrong, String message) throws IOException {
        Shell.Result result = play(INVENTORY.replace(right, wrong));

        assertThat(result.output()).contains(message).doesNotContain(CONNECTS);
        assertThat(result.exit()).isNotZero();
    }

    @Test
    void continuesAnUnfinishedInstallationOnlyWithTheSameServers() throws IOException {
        Path cluster = Files.createDirectory(directory.resolve("surestate-cluster"));
        Files.writeString(cluster.resolve("first-servers"), "s1=::1");

        assertThat(play(INVENTORY).output()).contains(CONNECTS);
        assertThat(play(INVENTORY.replace("::1", "127.0.0.1")).output())
                .contains("was written for other servers: s1=::1")
                .doesNotContain(CONNECTS);
    }

    private Shell.Result play(String inventory) throws IOException {
        Files.writeString(directory.resolve("inventory.yaml"), inventory);
        return shell.run("ansible-playbook -i inventory.yaml " + SOURCE.resolve("conf/ansible/site.yaml"), 120);
    }
}
