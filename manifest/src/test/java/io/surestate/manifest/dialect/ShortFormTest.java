package io.surestate.manifest.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.TaskGroup;
import org.junit.jupiter.api.Test;

class ShortFormTest {
    private static Job read(String text) {
        return new ManifestReader().readJob("job", text);
    }

    @Test
    void networkIsTheGroupsModeAsAWordAndTheJobsPolicyWithKeys() {
        JobSpec both = read("{command: x, network: RDMA, networkPolicy: {isolate: true}}")
                .getSpec();
        assertThat(both.getGroups(0).getNetwork()).isEqualTo(NetworkMode.NETWORK_MODE_RDMA);
        assertThat(both.getNetwork().getIsolate()).isTrue();
        assertThat(read("{command: x, network: {isolate: true}}").getSpec().getNetwork())
                .isEqualTo(both.getNetwork());
    }

    @Test
    void takesAShareOfAGpuAndTheTopologyOfAGroup() {
        assertThat(read("{command: [x], count: 2, resources: {gpu: 0.5}, topology: {spread: node}}"))
                .isEqualTo(read("""
                        groups:
                          - name: main
                            count: 2
                            command: [x]
                            resources: {devices: [{kind: GPU, count: 1, share: 500m}]}
                            topology: {spread: node}
                        """));
        assertThatThrownBy(() -> read("{command: x, resources: {gpu: 1.5}}"))
                .hasMessageContaining("resources.gpu: 1.5 (expected: a whole number");
    }

    @Test
    void expandsToOneGroup() {
        assertThat(
                        read("{name: a, framework: PyTorch, resources: {gpu: 4, cpu: 16, memory: 256Gi}, command: python train.py, env: {PYTHONUNBUFFERED: ''}}")
                                .getSpec())
                .satisfies(spec -> {
                    assertThat(spec.getGroups(0).getEnvList())
                            .extracting(variable -> variable.getName() + "=" + variable.getValue())
                            .containsExactly("PYTHONUNBUFFERED=", "PET_NPROC_PER_NODE=4", "PET_STANDALONE=1");
                    assertThat(spec.toBuilder()
                                    .setGroups(0, spec.getGroups(0).toBuilder().clearEnv())
                                    .build())
                            .isEqualTo(read("""
                    type: AI_TRAINING
                    labels: {framework: pytorch}
                    groups:
                      - name: main
                        count: 1
                        resources: {cpu: 16, memory: 256Gi, devices: [{kind: GPU, count: 4}]}
                        command: [sh, -c, python train.py]
                    """).getSpec());
                });
    }

    @Test
    void aListRunsWithoutAShellAndZeroMeansZero() {
        TaskGroup main = read("{command: [echo, $HOME], count: 0, resources: {gpu: 0}}")
                .getSpec()
                .getGroups(0);
        assertThat(main.getCommandList()).containsExactly("echo", "$HOME");
        assertThat(main.getCount()).isZero();
        assertThat(main.getResources().getDevicesList()).isEmpty();
    }

    @Test
    void refusesAMixOfBothForms() {
        assertThatThrownBy(() -> read("{env: {A: b}, groups: [{name: g}]}")).hasMessageContaining("env: beside groups");
    }

    @Test
    void readsJsonThatIsNoYaml() {
        assertThat(read("{\r\n\t\"command\": [\"\\/bin\\/true\"]\r\n}")
                        .getSpec()
                        .getGroups(0)
                        .getCommandList())
                .containsExactly("/bin/true");
    }

    @Test
    void refusesWhatWouldBeMisread() {
        assertThatThrownBy(() -> read("{command: x, resources: {memory: 256}}")).hasMessageContaining("256Mi or 256Gi");
        assertThatThrownBy(() -> read("{\"command\": \"rm a\\udce9\"}")).hasMessageContaining("surrogate");
    }
}
