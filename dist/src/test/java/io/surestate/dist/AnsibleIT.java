package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Ansible playbook on three hosts with systemd. A fourth network namespace is the control machine. */
@Tag("packaging")
class AnsibleIT {
    private static final Path SOURCE = Shell.source().toAbsolutePath().normalize();
    private static final Path TOOLS = SOURCE.resolveSibling("shared/tools");
    private static final Path SSCTL = SOURCE.resolve("dist/target/surestate/bin/ssctl");
    private static final List<Integer> HOSTS = List.of(1, 2, 3);
    private static final String VERSION = "0.3.0";
    private static final String NEXT = VERSION + "+1";

    @TempDir
    Path directory;

    private Shell shell;
    private boolean networked;

    @Test
    void installsChangesNothingTheSecondTimeUpgradesAndRefusesAnEmptyServer() throws IOException {
        boot();
        assertThat(play(VERSION).exit()).isZero();
        run(ssctl("job run --name long -- sleep 3000"));
        assertThat(run(ssctl("job run --follow -- echo hello"))).contains("hello");
        String leader = run(ssctl("server list"))
                .lines()
                .filter(line -> line.contains("LEADER"))
                .findFirst()
                .orElseThrow()
                .substring(0, 2);

        assertThat(play(VERSION).output().lines().filter(line -> line.contains("changed=")))
                .hasSize(3)
                .allMatch(line -> line.contains("changed=0"));

        Shell.Result upgrade = play(NEXT);
        assertThat(upgrade.exit()).as(upgrade.output()).isZero();
        assertThat(upgrade.output()
                        .lines()
                        .filter(line -> line.matches("changed: \\[h\\d\\] => \\(item=surestate-server.*")))
                .hasSize(3)
                .last()
                .asString()
                .contains("[" + leader + "]");
        assertThat(run(ssctl("job get long -o json"))).contains("\"RUNNING\"").containsPattern("\"attempt\" ?: 1");

        run(tool("exec 2 sh -c 'systemctl stop surestated && rm -r /var/lib/surestate/*'"));
        assertThat(play(NEXT).output()).contains("this server has no data").doesNotContain("changed: ");
    }

    @AfterEach
    void shutDown() {
        if (networked) {
            HOSTS.forEach(host -> shell.run(tool("stop " + host), 60));
            shell.run("bash " + TOOLS.resolve("net-hosts.sh") + " down", 60);
        }
    }

    private void boot() throws IOException {
        Path ssh = directory.resolve("ssh");
        shell = new Shell(
                directory,
                Map.of(
                        "NODE_DIR", SOURCE.resolve("dist/target/nodes").toString(),
                        "ANSIBLE_SSH_EXECUTABLE", ssh.toString(),
                        "ANSIBLE_SSH_TRANSFER_METHOD", "piped",
                        "ANSIBLE_PIPELINING", "true",
                        "LC_ALL", "C.UTF-8"));
        assumeTrue(Files.exists(TOOLS.resolve("systemd-node.sh")), "no tools to boot a systemd: " + TOOLS);
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can boot a systemd");
        assumeTrue(shell.run("ansible-playbook --version", 60).exit() == 0, "no Ansible here (Debian: ansible-core)");
        // In place of SSH: its last two arguments are the host's address and the command.
        Files.writeString(
                ssh, "#!/bin/bash\nhost=${@: -2:1}\nexec " + tool("exec ${host##*.} sh -c \"${@: -1}\"") + "\n");
        Files.writeString(directory.resolve("inventory.yaml"), """
                surestate_servers:
                  hosts: {h1: {ansible_host: 10.77.0.1}, h2: {ansible_host: 10.77.0.2}, h3: {ansible_host: 10.77.0.3}}
                surestate_agents:
                  hosts: {h3: {}}
                all:
                  vars:
                    ansible_user: root
                    ansible_python_interpreter: /usr/bin/python3
                    surestate_packages: "{{ inventory_dir }}"
                    surestate_install_recommends: false
                    surestate_ssctl: %s
                """.formatted(SSCTL));
        Files.writeString(directory.resolve("prepare.sh"), """
                chmod +x ssh
                for name in common cli server agent; do
                  cp "$1/surestate-${name}_$2_all.deb" .
                  dpkg-deb -R "surestate-${name}_$2_all.deb" $name
                  sed -i "s/$2/$3/" $name/DEBIAN/control
                  dpkg-deb -Znone --nocheck -b $name "surestate-${name}_$3_all.deb"
                done
                """);
        run("sh -e prepare.sh " + SOURCE.resolve("dist/target") + " " + VERSION + " " + NEXT);
        networked = true;
        run("bash " + TOOLS.resolve("net-hosts.sh") + " up");
        HOSTS.forEach(host -> shell.run(tool("start " + host), 60));
    }

    private Shell.Result play(String version) {
        Shell.Result result = shell.run(
                "ip netns exec rh4 ansible-playbook -i inventory.yaml -e surestate_version=" + version + " "
                        + SOURCE.resolve("conf/ansible/site.yaml"),
                900);
        System.out.println(result.output());
        return result;
    }

    private static String ssctl(String arguments) {
        return "ip netns exec rh4 env SSCTL_CONFIG=surestate-cluster/ssctl.yaml " + SSCTL + " " + arguments;
    }

    private static String tool(String arguments) {
        return "bash " + TOOLS.resolve("systemd-node.sh") + " " + arguments;
    }

    private String run(String command) {
        Shell.Result result = shell.run(command, 120);
        assertThat(result.exit()).as(command + ": " + result.output()).isZero();
        return result.output();
    }
}
