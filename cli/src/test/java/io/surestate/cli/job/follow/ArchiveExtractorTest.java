package io.surestate.cli.job.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveExtractorTest {
    @TempDir
    Path root;

    private void extract(String name, int bytesSent) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name, true);
        entry.setSize(100);
        byte[] archive = new byte[2048];
        entry.writeEntryHeader(archive);
        new ArchiveExtractor(root.resolve("to"), true, warning -> {})
                .extract(new ByteArrayInputStream(archive, 0, bytesSent), "");
    }

    @Test
    void writesNothingOutsideTheDestination() throws IOException {
        Path outside = Files.createDirectory(root.resolve("outside"));
        Path to = Files.createDirectory(root.resolve("to"));
        Files.createSymbolicLink(to.resolve("link"), outside);
        Files.createSymbolicLink(to.resolve("file"), outside.resolve("file"));
        for (String name : List.of("../outside/file", outside + "/file", "link/file")) {
            assertThatThrownBy(() -> extract(name, 2048)).hasMessageContaining("expected");
        }
        extract("file", 2048);
        assertThat(outside).isEmptyDirectory();
        assertThat(to.resolve("file")).hasSize(100);
    }

    @Test
    void leavesNoPartialFile() {
        assertThatThrownBy(() -> extract("file", 550)).isInstanceOf(IOException.class);
        assertThat(root.resolve("to")).isEmptyDirectory();
    }

    @Test
    void saysThatTheDestinationIsAFile() throws IOException {
        Files.createFile(root.resolve("to"));
        assertThatThrownBy(() -> extract("file", 2048)).hasMessageContaining("a directory, not a file");
    }
}
