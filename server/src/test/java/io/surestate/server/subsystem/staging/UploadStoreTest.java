package io.surestate.server.subsystem.staging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.UploadPart;
import io.surestate.api.v1.UploadPartKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadStoreTest {
    private static final int MI = 1 << 20;

    @TempDir
    private Path root;

    private UploadStore open() {
        return new UploadStore(root.resolve("uploads"), 2 * MI, 3 * MI);
    }

    private static UploadPart part(String tenant, char digest, int index) {
        return UploadPart.newBuilder()
                .setKey(UploadPartKey.newBuilder()
                        .setTenant(tenant)
                        .setPrincipal("alice")
                        .setDigest("sha256:" + String.valueOf(digest).repeat(64))
                        .setIndex(index))
                .setData(ByteString.copyFrom(new byte[MI]))
                .build();
    }

    @Test
    void limitsEachTenantAndAllAlsoAfterARestartButTakesARepeatedPart() throws IOException {
        UploadStore store = open();
        store.write(part("a", '1', 0));
        store.write(part("a", '1', 1));
        store.write(part("a", '1', 1));
        assertThatThrownBy(() -> store.write(part("a", '2', 0))).hasMessageContaining("of tenant a");
        store.write(part("b", '1', 0));
        assertThatThrownBy(() -> open().write(part("c", '1', 0))).hasMessageContaining("of all tenants");
    }

    @Test
    void anUploadBelongsToItsPrincipal() throws IOException {
        UploadPart part = part("a", '1', 0);
        open().write(part);
        assertThat(open().read(part.getKey()).orElseThrow().getData()).isEqualTo(part.getData());
        assertThat(open().read(part.getKey().toBuilder().setPrincipal("bob").build()))
                .isEmpty();
        assertThatThrownBy(() -> open().write(part("..", '1', 0))).hasMessageContaining("tenant");
        assertThatThrownBy(() -> open().write(part("a", '/', 0))).hasMessageContaining("digest");
    }

    @Test
    void deletesAnUploadSomeTimeAfterItsLastUse() throws IOException {
        UploadStore store = open();
        UploadPart used = part("a", '1', 0);
        UploadPart unused = part("a", '2', 0);
        store.write(used);
        store.write(unused);
        Instant later = Instant.now().plus(Duration.ofDays(1));

        store.collect(Set.of(), Instant.now());
        assertThat(store.read(unused.getKey())).isPresent();
        store.collect(Set.of(UploadStore.upload(used.getKey())), later);
        store.collect(Set.of(), later.plusSeconds(60));
        assertThat(store.read(unused.getKey())).isEmpty();
        assertThat(store.read(used.getKey())).isPresent();
        store.write(part("a", '3', 0));
        store.collect(Set.of(), later.plusMillis(StagingLimits.UNUSED_MILLIS + 1));
        assertThat(store.read(used.getKey())).isEmpty();
    }

    @Test
    void aPrincipalThatFillsItsTenantAndTheServerLeavesRoomForAnother() throws IOException {
        UploadStore store = new UploadStore(root.resolve("uploads"), 8 * MI, 8 * MI);
        for (int index = 0; index < 8; index++) {
            store.write(part("a", '1', index));
        }
        UploadPart.Builder other = part("a", '2', 0).toBuilder();

        assertThatThrownBy(() -> store.write(other.build())).hasMessageContaining("of tenant a");
        assertThatThrownBy(() -> store.write(part("b", '2', 0))).hasMessageContaining("of all tenants");
        other.getKeyBuilder().setPrincipal("bob");
        store.write(other.build());
    }
}
