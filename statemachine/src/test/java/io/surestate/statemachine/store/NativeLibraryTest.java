package io.surestate.statemachine.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

class NativeLibraryTest {
    private static final URL PACKED = Objects.requireNonNull(RocksDB.class.getResource("RocksDB.class"));

    @Test
    void anIntactCopyIsKeptAndADamagedOneReplaced(@TempDir Path directory) throws IOException {
        Path copy = directory.resolve("copy");
        NativeLibrary.unpack(PACKED, copy);
        byte[] intact = Files.readAllBytes(copy);
        Files.setLastModifiedTime(copy, FileTime.fromMillis(0));
        NativeLibrary.unpack(PACKED, copy);
        assertThat(Files.getLastModifiedTime(copy).toMillis()).isZero();

        byte[] damaged = intact.clone();
        damaged[damaged.length / 2] ^= 1;
        Files.write(copy, damaged);
        NativeLibrary.unpack(PACKED, copy);
        assertThat(copy).hasBinaryContent(intact);
    }
}
