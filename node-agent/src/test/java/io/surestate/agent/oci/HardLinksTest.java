package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HardLinksTest {
    @TempDir
    Path root;

    @Test
    void aHardLinkToASymbolicLinkDoesNotFollowIt(@TempDir Path outside) throws IOException {
        Path file = Files.writeString(outside.resolve("file"), "x");
        unpack(new Layouts.Layer()
                .symlink("a", file.toString())
                .link("b", "a")
                .symlink("c", "nowhere")
                .link("d", "c"));
        assertThat(Files.readSymbolicLink(root.resolve("b"))).isEqualTo(file);
        assertThat(Files.getAttribute(file, "unix:nlink")).isEqualTo(1);
        assertThat(root.resolve("d")).isSymbolicLink();
    }

    @ParameterizedTest
    @ValueSource(bytes = {TarConstants.LF_CHR, TarConstants.LF_BLK})
    void specialFilesAndTheirHardLinksAreSkippedAndHideLowerFiles(byte type) throws IOException {
        unpack(
                new Layouts.Layer().file("a", "old").file("b", "old"),
                new Layouts.Layer().special("a", type).link("b", "a").link("c", "b"));
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void aHardLinkToADirectoryIsRefused() {
        assertThatThrownBy(() -> unpack(new Layouts.Layer().directory("a").link("b", "a")))
                .isInstanceOf(ImageException.class);
    }

    private void unpack(Layouts.Layer... layers) throws IOException {
        LayerUnpacker unpacker = new LayerUnpacker(root, false, 1 << 20);
        for (Layouts.Layer layer : layers) {
            unpacker.lay(new GZIPInputStream(new ByteArrayInputStream(layer.zipped())));
        }
    }
}
