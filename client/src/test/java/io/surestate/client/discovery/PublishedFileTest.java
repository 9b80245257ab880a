package io.surestate.client.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedFileTest {
    @Test
    void aFileThatWasDeletedOrDamagedIsWrittenAgain(@TempDir Path directory) throws IOException {
        Path path = directory.resolve("servers");
        PublishedFile file = new PublishedFile(path, problem -> {});
        file.write("text");

        Files.delete(path);
        file.write("text");
        assertThat(path).hasContent("text");

        Files.writeString(path, "junk");
        file.write("text");
        assertThat(path).hasContent("text");
    }
}
