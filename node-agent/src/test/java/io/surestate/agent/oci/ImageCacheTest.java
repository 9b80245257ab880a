package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.host.Tools;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cache on a small disk of its own. */
class ImageCacheTest {
    private static final Program.Bounds BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(1));

    @TempDir
    Path disk;

    @Test
    void aDiskThatOthersFillEvictsOnlyUnusedImages() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can mount");
        new Program("mount", BOUNDS).execute(List.of("-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString()));
        try {
            ImageCache cache = new ImageCache(disk.resolve("images"), 1L << 40, () -> Set.of("sha256:aa"));
            DiskCache.Content content = home -> Files.write(home.resolve("file"), new byte[8 << 20]);
            Path used = cache.add(ImageCache.Origin.REGISTRY, "sha256:aa", content);
            Path unused = cache.add(ImageCache.Origin.REGISTRY, "sha256:bb", content);
            assertThat(unused).exists();

            Files.write(disk.resolve("results"), new byte[40 << 20]);
            cache.evict(0);

            assertThat(unused).doesNotExist();
            assertThat(used).exists();
        } finally {
            new Program("umount", BOUNDS).execute(List.of(disk.toString()));
        }
    }
}
