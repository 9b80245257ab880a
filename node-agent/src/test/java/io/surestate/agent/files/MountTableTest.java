package io.surestate.agent.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountTableTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({
        "nfs/a/b, nfs, nfs",
        "nfs, nfs, nfs",
        "nfs/inner/x, nfs/inner, nfs/inner",
        "link/x, nfs, link",
        "chain/x, nfs, chain",
        "home/alice/x, home/alice, home/alice",
        "disk/../nfs/x, nfs, disk/../nfs",
        "my data/x, my data, my data",
        "nfs/escape/x, nfs, nfs",
        "nfs2/x,,",
        "disk/x,,",
        "loop/x,,"
    })
    void findsTheShareOfAPathWithoutReadingALinkOnIt(String path, String mountPoint, String entry) throws IOException {
        Files.createSymbolicLink(root.resolve("link"), root.resolve("nfs/project"));
        Files.createSymbolicLink(root.resolve("chain"), Path.of("./link"));
        Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));
        Files.createSymbolicLink(Files.createDirectory(root.resolve("nfs")).resolve("escape"), root.resolve("disk"));
        MountTable table = new MountTable("""
    filer:/root / nfs4 rw 0 0
    filer:/x %1$s/nfs nfs4 rw 0 0
    mgs:/y %1$s/nfs/inner lustre rw 0 0
    gpfs0 %1$s/my\\040data gpfs rw 0 0
    auto.home %1$s/home autofs rw,indirect 0 0
    /dev/sdb %1$s/disk xfs rw 0 0
    """.formatted(root));
        assertThat(table.shareOf(root.resolve(path)).map(share -> List.of(share.mountPoint(), share.entry())))
                .isEqualTo(Optional.ofNullable(mountPoint)
                        .map(point -> List.of(root.resolve(point), root.resolve(entry))));
    }
}
