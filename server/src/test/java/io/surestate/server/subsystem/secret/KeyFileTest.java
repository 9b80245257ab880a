package io.surestate.server.subsystem.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretValue;
import io.surestate.api.v1.SecretValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFileTest {
    private static final String OLD = "A".repeat(43) + "=\n";
    private static final String NEW = "B".repeat(42) + "A=\n";
    private static final Secret SECRET =
            Secret.newBuilder().setTenant("a").setName("b").build();
    private static final SecretValues VALUES = SecretValues.newBuilder()
            .addValues(SecretValue.newBuilder().setKey("k").setValue(ByteString.copyFromUtf8("hunter2")))
            .build();

    @Test
    void valuesDecryptOnlyUnchangedUnderTheirNameWithTheirKey() {
        Keyring keys = Keyring.parse(OLD);
        Secret stored = keys.encrypt(SECRET, VALUES);
        byte[] flipped = stored.getCiphertext().toByteArray();
        flipped[flipped.length / 2] ^= 1;

        assertThat(Keyring.parse("# new\n" + NEW + OLD).decrypt(stored)).contains(VALUES);
        assertThat(Keyring.parse(NEW).decrypt(stored)).isEmpty();
        assertThat(keys.encrypt(SECRET, VALUES)).isNotEqualTo(stored);
        assertThat(List.of(
                        stored.toBuilder().setTenant("c"),
                        stored.toBuilder().setName("c"),
                        stored.toBuilder().clearCiphertext(),
                        stored.toBuilder().setCiphertext(ByteString.copyFrom(flipped))))
                .allSatisfy(changed -> assertThat(keys.decrypt(changed.build())).isEmpty());
        assertThat(Keyring.parse(NEW + OLD).fingerprints(VALUES))
                .doesNotHaveDuplicates()
                .containsExactly(
                        Keyring.parse(NEW).fingerprints(VALUES).getFirst(),
                        keys.fingerprints(VALUES).getFirst());
    }

    @Test
    void anUnusableFileSaysWhyAndLeavesTheLastKeys(@TempDir Path directory) throws IOException {
        assertThatThrownBy(new KeyFile(Optional.empty())::require).hasMessageContaining("secretKeyFile: absent");
        Path path = directory.resolve("keys");
        KeyFile file = new KeyFile(Optional.of(path));
        assertThatThrownBy(file::require).hasMessageContaining("does not exist");
        Files.setPosixFilePermissions(Files.writeString(path, OLD), PosixFilePermissions.fromString("rw-r--r--"));
        assertThatThrownBy(file::require).hasMessageContaining("open to all accounts");
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));
        Keyring keys = file.require();

        Files.writeString(path, "");
        assertThatThrownBy(file::require).hasMessageContaining("0 keys");
        Files.writeString(path, OLD + "hunter2\n");
        assertThatThrownBy(file::require).hasMessageContaining("line 2").hasMessageNotContaining("hunter2");
        assertThat(file.keys()).contains(keys);
    }
}
