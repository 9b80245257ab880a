package io.surestate.agent.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.files.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointMountsTest {
    @TempDir
    Path root;

    private Path shared;

    @BeforeEach
    void createMountPoint() throws IOException {
        shared = Files.createDirectory(root.resolve("shared fs"));
        Files.createDirectory(root.resolve("data"));
    }

    private String problem(Path directory) {
        return new CheckpointMounts(
                        root.resolve("fstab"), root.resolve("mounts"), root.resolve("data"), FileAccess.local())
                .problem(directory);
    }

    private void list(String table, String type) throws IOException {
        Files.writeString(
                root.resolve(table),
                "/dev/vda / ext4 rw\n#old " + root + " nfs\nfiler:/x\t" + root + "/shared\\040fs " + type
                        + " rw 0 0\n");
    }

    @Test
    void requiresTheMountThatFstabLists() throws IOException {
        list("fstab", "nfs");
        list("mounts", "autofs");
        assertThat(problem(shared)).contains("shared fs is not mounted", "fstab");
        assertThat(problem(
                        Files.createSymbolicLink(root.resolve("link"), shared).resolve("c")))
                .contains("is not mounted");
        list("mounts", "nfs4");
        assertThat(problem(shared.resolve("c"))).isEmpty();
    }

    @Test
    void remembersAMountOverRestarts() throws IOException {
        list("mounts", "lustre");
        assertThat(problem(shared)).isEmpty();
        assertThat(problem(shared)).isEmpty();
        assertThat(root.resolve("data/checkpoint-mounts")).content().hasLineCount(1);
        Files.writeString(root.resolve("mounts"), "");
        assertThat(problem(shared)).contains("is not mounted", "checkpoint-mounts");
    }

    @Test
    void refusesToCreateBelowWhatLooksLikeAMountPoint() {
        assertThat(problem(shared.resolve("a/b"))).contains("does not exist");
    }

    @Test
    void acceptsLocalDirectories() {
        assertThat(List.of(shared, root.resolve("new"), root.resolve("data/checkpoints")))
                .allMatch(directory -> problem(directory).isEmpty());
    }
}
