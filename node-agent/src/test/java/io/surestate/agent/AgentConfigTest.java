package io.surestate.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.agent.environment.RdmaPolicy;
import io.surestate.agent.handover.CleanGpus;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.config.ConfigFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AgentConfigTest {
    private static final String LEAST = "clusterId: c\nservers: [\"127.0.0.1:7300\"]\ndataDir: /d\n";

    @Test
    void leastConfigurationGetsDefaults() {
        AgentConfig config = parse(LEAST);
        assertThat(config.nodeName()).isEmpty();
        assertThat(config.checkpointDir()).isEqualTo("/d/checkpoints");
        assertThat(config.labels()).isEmpty();
        assertThat(config.domains()).isEmpty();
        assertThat(config.resources()).isEqualTo(new AgentConfig.Offered("", ""));
        assertThat(config.drivers()).isEqualTo(AgentConfig.Drivers.ordinary());
        assertThat(config.stopGrace()).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.fakeNodes()).isEmpty();
        assertThat(config.sysfsRoot()).isEqualTo("/sys");
        assertThat(config.discovery().programLimit()).isEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void everyKeyIsRead() {
        AgentConfig config = parse(
                LEAST + "nodeName: n1\ncheckpointDir: /c\nlabels: {pool: a}\n"
                        + "domains: [{level: rack, name: r7}]\nresources: {cores: \"0-3,8\", memory: 6Gi}\n"
                        + "drivers: {pinCores: false, controlGroups: REQUIRED, controlGroupParent: a/b, processesMax: 9, user: runner,"
                        + " users: [alice, bob], runtime: crun, images: [/i], mounts: [/m],"
                        + " accounts: {'oidc:a@b.c': al}, tenantAccounts: {ml: bob}, isolateJobs: false, rdma: never, cleanGpus: always, isolateGpuMemory: false}\nstopGrace: 2s\nstopGraceMax: 5m\nfakeNodes: 10x8\nsysfsRoot: /s\n"
                        + "discovery: {plugins: [/p/qpus], programLimit: 3s, programPath: /bin}\naddress: 10.0.0.7\nmasterPorts: 100-200\n");
        assertThat(config)
                .isEqualTo(new AgentConfig(
                        "c",
                        "n1",
                        List.of("127.0.0.1:7300"),
                        "/d",
                        "/c",
                        Map.of("pool", "a"),
                        List.of(new AgentConfig.TopologyDomain("rack", "r7")),
                        new AgentConfig.Offered("0-3,8", "6Gi"),
                        new AgentConfig.Drivers(
                                false,
                                AgentConfig.UseControlGroups.REQUIRED,
                                "a/b",
                                9L,
                                "runner",
                                List.of("alice", "bob"),
                                "crun",
                                List.of("/i"),
                                List.of("/m"),
                                "",
                                Map.of("oidc:a@b.c", "al"),
                                Map.of("ml", "bob"),
                                false,
                                true,
                                RdmaPolicy.NEVER,
                                CleanGpus.ALWAYS,
                                false),
                        Duration.ofSeconds(2),
                        Duration.ofMinutes(5),
                        "10x8",
                        "/s",
                        new AgentConfig.Discovery(
                                List.of("/p/qpus"), Duration.ofSeconds(3), "/bin", List.of(), List.of()),
                        "10.0.0.7",
                        "100-200",
                        null,
                        null,
                        null,
                        "",
                        null,
                        null,
                        null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/no/such/program", "/etc/passwd", "/bin", "/bin/true -t 30"})
    void aHookThatCannotRunIsRefused(String program) {
        HooksConfig hooks = parse(LEAST + "hooks: {prolog: {program: /bin/true}, repair: {program: " + program + "}}\n")
                .hooks();

        assertThatThrownBy(hooks::requireExecutable).hasMessageStartingWith("hooks.repair.program");
    }

    @Test
    void theEffectiveConfigurationCanBeReadAgain() {
        AgentConfig config =
                parse(LEAST + "labels: {pool: a}\nstopGrace: 1500ms\ndrivers: {accounts: {'portal:hub:*': '*'}}\n");
        assertThat(parse(ConfigFile.write(config))).isEqualTo(config);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodeName: A_b|nodeName: \"A_b\"",
                "drivers: {accounts: {'portal:hub:*': web}}|drivers.accounts.portal:hub:*: \"web\" (expected: *;",
                "drivers: {accounts: {hub: '*'}}|drivers.accounts.hub: \"*\"",
                "servers: []|servers: empty (expected: at least one host:port)",
                "servers: [x]|server: \"x\" (expected: host:port",
                "resources: {cores: 3-1}|resources.cores: \"3-1\" (expected: core numbers",
                "resources: {cores: x}|resources.cores: \"x\" (expected: core numbers",
                "drivers: {controlGroups: yes}|drivers.controlGroups: \"yes\" (expected: one of AUTO, REQUIRED, OFF)",
                "drivers: {rdma: 0}|drivers.rdma: \"0\" (expected: one of AUTO, ALWAYS, REQUESTED, NEVER)",
                "drivers: {rdma: \"1\"}|drivers.rdma: \"1\" (expected: one of AUTO, ALWAYS, REQUESTED, NEVER)",
                "discovery: {ignoreConditions: [disk]}|discovery.ignoreConditions: \"disk\" (expected: one of nvidia-driver",
                "drivers: {processesMax: x}|drivers.processesMax: \"x\" (expected: a whole number)",
                "drivers: {pinCores: x}|drivers.pinCores: \"x\" (expected: true or false)",
                "drivers: x|drivers: \"x\" (expected: keys and values)",
                "servers: a:1|servers: \"a:1\" (expected: a list",
                "dataDir: [a]|dataDir: a list (expected: a single value)",
                "servers: [null]|servers: empty list item",
                "domains: [\"\"]|domains: empty list item",
                "resources: {memory: lots}|resources.memory",
                "fakeNodes: many|fakeNodes: \"many\" (expected: NODESxDEVICES",
                "fakeNodes: 0x8|fakeNodes: \"0x8\" (expected: NODESxDEVICES",
                "stopGrace: 2h|stopGrace",
                "stopGraceMax: 2h|stopGraceMax",
                "domains: [{level: rack}]|domains.name: missing",
                "dataDirr: /d|dataDir",
                "drivers: {controlGroups: MAYBE}|controlGroups",
                "drivers: {controlGroupParent: /x}|drivers.controlGroupParent: \"/x\" (expected: a relative path",
                "drivers: {controlGroupParent: a/../b}|drivers.controlGroupParent",
                "drivers: {images: [i]}|drivers.images: \"i\" (expected: an absolute path)",
                "drivers: {processesMax: -1}|drivers.processesMax: \"-1\" (expected: 0-4194304",
                "drivers: {users: [\"a/b\"]}|drivers.users: \"a/b\" (expected: an account's name",
                "discovery: {plugins: [qpus]}|discovery.plugins: \"qpus\" (expected: an absolute path",
                "discovery: {plugins: [/a/x, /b/x]}|discovery.plugins: \"/b/x\" (expected: an absolute path",
                "discovery: {programLimit: 2h}|discovery.programLimit",
                "hooks: {attach: {program: /a}}|hooks.detach: missing",
                "hooks: {prolog: {program: p}}|program: \"p\" (expected: an absolute path)",
                "hooks: {checks: [{name: a, program: /a}, {name: a, program: /b}]}|hooks.checks[1].name",
                "hooks: {checks: [{name: a, program: /a, interval: 0s}]}|hooks.checks.interval",
                "hooks: {repair: {program: /r, attempts: 0}}|hooks.repair.attempts",
            })
    void aBadValueIsNamed(String line, String message) {
        String base = LEAST.lines()
                .filter(l -> !l.startsWith(line.substring(0, line.indexOf(':')) + ":"))
                .reduce("", (a, b) -> a + b + "\n");
        assertThatThrownBy(() -> parse(base + line + "\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"clusterId", "dataDir"})
    void aMissingValueIsNamed(String key) {
        String base = LEAST.lines().filter(l -> !l.startsWith(key)).reduce("", (a, b) -> a + b + "\n");
        assertThatThrownBy(() -> parse(base)).hasMessageContaining(key + ": missing");
    }

    @Test
    void theShippedExampleIsValid() {
        AgentConfig config = ConfigFile.read(Path.of("../conf/surestate-agent.yaml"), AgentConfig.class);
        assertThat(config.servers()).hasSize(3);
    }

    private static AgentConfig parse(String yaml) {
        return ConfigFile.parse("agent.yaml", yaml, AgentConfig.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OFF", "off", "Off", "\"OFF\"", "\"off\""})
    void controlGroupsAreTurnedOffWithOrWithoutQuotes(String word) {
        AgentConfig config = parse(LEAST + "drivers:\n  controlGroups: " + word + "\n  pinCores: off\n");
        assertThat(AgentConfig.set(config.drivers()).controlGroups()).isEqualTo(AgentConfig.UseControlGroups.OFF);
        assertThat(AgentConfig.set(config.drivers()).pinCores()).isFalse();
        assertThat(parse(ConfigFile.write(config))).isEqualTo(config);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drivers:", "resources:", "discovery:", "labels:", "domains:", "drivers:\n  users:"})
    void anEmptySectionHasItsDefaults(String section) {
        assertThat(parse(LEAST + section + "\n  # nothing\n")).isEqualTo(parse(LEAST));
    }

    @Test
    void textIsKeptAsWritten() {
        assertThat(parse(LEAST + "labels:\n  a:\n  b: 010\n  c: OFF\n").labels())
                .isEqualTo(Map.of("a", "", "b", "010", "c", "OFF"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "name: b|name: a|5: hooks.checks[1].name: ",
                "interval: 2s|interval: 0s|7: hooks.checks.interval: ",
                "program: /b|drain: true|5: hooks.checks.program: ",
                "program: /p|program: p|9: hooks.prolog.program: ",
                "timeout: 3s|timeout: 2d|12: hooks.epilog.timeout: ",
                "stopGrace: 4s|stopGrace: 2h|13: stopGrace: "
            })
    void aBadValueIsNamedWithItsLine(String good, String bad, String message) {
        String yaml = """
                hooks:
                  checks:
                    - name: a
                      program: /a
                    - name: b
                      program: /b
                      interval: 2s
                  prolog:
                    program: /p
                  epilog:
                    program: /e
                    timeout: 3s
                stopGrace: 4s
                """;
        assertThatThrownBy(() -> parse(yaml.replace(good, bad) + LEAST)).hasMessageContaining(":" + message);
    }
}
