package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.files.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerProgramsTest {
    @TempDir
    Path node;

    private Path root;
    private Path data;

    @BeforeEach
    void lay() throws IOException {
        root = Files.createDirectories(node.resolve("root"));
        data = Files.createDirectories(node.resolve("data"));
        Files.writeString(node.resolve("config.json"), """
                {"process": {"cwd": "/job", "env": ["A=1", "PATH=/usr/bin:/opt:tools"]},
                 "mounts": [{"type": "proc", "source": "proc", "destination": "/proc"},
                            {"type": "bind", "source": "%s", "destination": "/var/data"}]}
                """.formatted(data));
    }

    private static void file(Path file, String rights) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, "");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(rights));
    }

    private static void link(Path link, String target) throws IOException {
        Files.createDirectories(link.resolveSibling(""));
        Files.createSymbolicLink(link, Path.of(target));
    }

    private int exitCodeOf(String program) throws IOException {
        return new ContainerPrograms(node, root, FileAccess.local()).exitCodeOf(program);
    }

    @Test
    void aProgramIsFoundByItsPathAndByTheImagesSearchPath() throws IOException {
        file(root.resolve("usr/bin/tool"), "r-xr-xr-x");
        file(root.resolve("job/tools/own"), "rwx------");
        link(root.resolve("bin"), "usr/bin");
        assertThat(exitCodeOf("tool")).isZero();
        assertThat(exitCodeOf("own")).isZero();
        assertThat(exitCodeOf("/bin/tool")).isZero();
        assertThat(exitCodeOf("../bin/tool")).isZero();
        assertThat(exitCodeOf("./tool")).isEqualTo(127);
        assertThat(exitCodeOf("absent")).isEqualTo(127);
    }

    @Test
    void whatCannotBeRunIsToldApartUnlessAnotherOfItsNameCan() throws IOException {
        file(root.resolve("usr/bin/text"), "rw-r--r--");
        assertThat(exitCodeOf("text")).isEqualTo(126);
        assertThat(exitCodeOf("/usr")).isEqualTo(126);
        file(root.resolve("opt/text"), "r-xr-xr-x");
        assertThat(exitCodeOf("text")).isZero();
    }

    @Test
    void linksLeadThroughMountsAndNeverOutToTheNode() throws IOException {
        file(root.resolve("usr/bin/python3"), "r-xr-xr-x");
        link(root.resolve("var"), "/varied");
        link(data.resolve("venv/bin/python"), "/usr/bin/python3");
        link(root.resolve("opt/python"), "/var/data/venv/bin/python");
        assertThat(exitCodeOf("python")).isZero();
        link(data.resolve("escape"), node.resolve("root/usr/bin/python3").toString());
        assertThat(exitCodeOf("/var/data/escape")).isEqualTo(127);
    }

    @Test
    void whatCannotBeToldIsLeftToTheRuntime() throws IOException {
        link(root.resolve("opt/round"), "round");
        assertThat(exitCodeOf("/opt/round")).isZero();
        assertThat(exitCodeOf("/proc/self/exe")).isZero();
    }
}
