package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.example.Repository;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The unmodified Slurm scheduler of TorchX. */
@Tag("workflows")
class TorchxTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    private List<String> torchx(String scenario) throws Exception {
        Files.copy(Repository.file("testkit/src/test/workflows/with_torchx.py"), project.resolve("with_torchx.py"));
        return run("'%s/python' with_torchx.py %s".formatted(Frameworks.bin("torchx"), scenario));
    }

    @Test
    void eachReplicaHasItsStatusAndLogs() throws Exception {
        assertThat(torchx("logs"))
                .containsExactly(
                        "SUCCEEDED {'leader': [0], 'worker': [0, 1]}",
                        "leader 0: ['out of leader 0'] ['err of leader 0']",
                        "worker 0: ['out of worker 0'] ['err of worker 0']",
                        "worker 1: ['out of worker 1'] ['err of worker 1']");
    }

    @Test
    void cancelsAllReplicas() throws Exception {
        assertThat(torchx("cancel")).containsExactly("leader-0 0 1", "worker-0 1 1", "[['CANCELLED']]");
    }

    @Test
    void aFailedJobRequeuesItself() throws Exception {
        assertThat(torchx("retry")).containsExactly("SUCCEEDED");
    }
}
