package io.surestate.cli.job.submit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadArchiveTest {
    @TempDir
    private Path root;

    @Test
    void unchangedFilesGiveTheSameBytesAndTooManyAreRefused() throws IOException {
        Path directory = Files.createDirectory(root.resolve("project"));
        byte[] noise = new byte[100_000];
        new Random(1).nextBytes(noise);
        Files.write(directory.resolve("weights"), noise);
        UploadArchive.write(directory, root.resolve("first"), 200_000, warning -> {});
        Files.write(Files.createDirectory(directory.resolve(".git")).resolve("pack"), noise);
        UploadArchive.write(directory, root.resolve("second"), 200_000, warning -> {});

        assertThat(root.resolve("second")).hasSameBinaryContentAs(root.resolve("first"));
        assertThatThrownBy(() -> UploadArchive.write(directory, root.resolve("third"), 65_535, warning -> {}))
                .hasMessageContaining("at most 64Ki after compression");
    }
}
