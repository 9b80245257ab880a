package io.surestate.server.subsystem.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobSealsTest {
    private final ClusterState state = atLevel(FeatureLevels.SEALED_JOBS);
    private JobSeals seals;

    private static ClusterState atLevel(int level) {
        return LoneServer.leading(level).state();
    }

    @BeforeEach
    void readKey(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "A".repeat(43) + "=");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        KeyFile keyFile = new KeyFile(Optional.of(file));
        keyFile.reload();
        seals = new JobSeals(keyFile, new JobKeys(keyFile, () -> state), false);
    }

    private static Job job(String owner, String script) {
        Job.Builder job = Job.newBuilder().setTenant("t").setPrincipal(owner);
        job.getSpecBuilder().addGroupsBuilder().addAllCommand(List.of("sh", "-c", script));
        return job.build();
    }

    @Test
    void aSealedJobKeepsItsKind() {
        assertThat(JobKind.of(seals.seal(state, job("alice", "train 1"))))
                .isEqualTo(JobKind.of(job("bob", "train 2")))
                .isNotEqualTo(JobKind.of(seals.seal(state, job("alice", "evaluate"))));
    }

    @Test
    void onlyTheEqualJobsOfOneOwnerLookAlike() {
        assertThat(seals.seal(state, job("alice", "train")).getSpec())
                .isEqualTo(seals.seal(state, job("alice", "train")).getSpec())
                .isNotEqualTo(seals.seal(state, job("bob", "train")).getSpec());
    }

    @Test
    void nothingIsSealedWhileAServerOfTheLastReleaseMayApplyIt() {
        assertThat(seals.seal(atLevel(FeatureLevels.SEALED_JOBS - 1), job("alice", "train")))
                .isEqualTo(job("alice", "train"));
    }

    @Test
    void aClusterWithUsersStoresNoJobWithoutAKey() {
        KeyFile none = new KeyFile(Optional.empty());
        JobSeals secured = new JobSeals(none, new JobKeys(none, () -> state), true);
        JobSeals personal = new JobSeals(none, new JobKeys(none, () -> state), false);

        assertThatThrownBy(() -> secured.seal(state, job("alice", "train")))
                .hasMessageContaining("secretKeyFile: absent");
        assertThat(secured.refusalAt(FeatureLevels.SEALED_JOBS)).isPresent();
        assertThat(secured.refusalAt(FeatureLevels.SEALED_JOBS - 1)).isEmpty();
        assertThat(personal.seal(state, job("alice", "train"))).isEqualTo(job("alice", "train"));
        assertThat(personal.refusalAt(FeatureLevels.SEALED_JOBS)).isEmpty();
    }

    @Test
    void aChangedCiphertextIsRefused() {
        Job.Builder sealed = seals.seal(state, job("alice", "train")).toBuilder();
        assertThat(seals.open(sealed.build())).isEqualTo(job("alice", "train"));

        var seal = sealed.getSpecBuilder().getGroupsBuilder(0).getSealedBuilder();
        byte[] bytes = seal.getCiphertext().toByteArray();
        bytes[Ciphers.NONCE_BYTES] ^= 1;
        seal.setCiphertext(ByteString.copyFrom(bytes));

        assertThatThrownBy(() -> seals.open(sealed.build())).hasMessageContaining("damaged");
    }
}
