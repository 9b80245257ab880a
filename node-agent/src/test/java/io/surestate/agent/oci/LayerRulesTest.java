package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.files.FileAccess;
import io.surestate.agent.host.Tools;
import io.surestate.api.ImageName;
import io.surestate.daemon.Program;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules of the OCI image specification for layers, each also compared with what umoci makes of the same layers. */
class LayerRulesTest {
    private static final boolean ROOT = Tools.find().privileged();

    @TempDir
    Path directory;

    /** @param files each as find prints it with the format {@code %P %y}, in order */
    record Rule(String name, List<Layouts.Layer> layers, String files) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Layouts.Layer layer() throws IOException {
        return new Layouts.Layer().directory(".");
    }

    private static Layouts.Layer lower() throws IOException {
        return layer().directory("a").file("a/old", "1").directory("a/b").file("a/b/old", "1");
    }

    static Stream<Rule> rules() throws IOException {
        return Stream.of(
                new Rule("a whiteout hides a tree", List.of(lower(), layer().file("a/.wh.b", "")), "a d,a/old f"),
                new Rule(
                        "a whiteout spares its own layer's file",
                        List.of(lower(), layer().file("a/old", "2").file("a/.wh.old", "")),
                        "a d,a/b d,a/b/old f,a/old f"),
                new Rule(
                        "a whiteout spares only its own layer's part of a directory",
                        List.of(
                                lower(),
                                layer().directory("a/b").file("a/b/new", "2").file("a/.wh.b", "")),
                        "a d,a/b d,a/b/new f,a/old f"),
                new Rule("a whiteout of nothing makes nothing", List.of(layer().file("x/.wh.y", "")), ""),
                new Rule(
                        "an opaque whiteout may come first",
                        List.of(
                                lower(),
                                layer().file("a/.wh..wh..opq", "")
                                        .directory("a/b")
                                        .file("a/b/new", "2")),
                        "a d,a/b d,a/b/new f"),
                new Rule(
                        "an opaque whiteout may come last",
                        List.of(
                                lower(),
                                layer().directory("a/b").file("a/b/new", "2").file("a/.wh..wh..opq", "")),
                        "a d,a/b d,a/b/new f"),
                new Rule(
                        "an opaque whiteout spares a file whose directory has no entry",
                        List.of(lower(), layer().file("a/b/new", "2").file("a/.wh..wh..opq", "")),
                        "a d,a/b d,a/b/new f"),
                new Rule("a file replaces a directory", List.of(lower(), layer().file("a", "2")), "a f"),
                new Rule(
                        "a directory replaces a symbolic link",
                        List.of(
                                lower().symlink("l", "a/b"),
                                layer().directory("l").file("l/new", "2")),
                        "a d,a/b d,a/b/old f,a/old f,l d,l/new f"),
                new Rule(
                        "a directory keeps its content and takes new attributes",
                        List.of(lower(), layer().entry("a/", "", 01777, entry -> entry.setIds(7, 8))),
                        "a d,a/b d,a/b/old f,a/old f"),
                new Rule(
                        "a replaced file leaves its hard links",
                        List.of(layer().file("f", "1").link("g", "f").link("h", "f"), layer().file("f", "22")),
                        "f f,g f,h f"),
                new Rule(
                        "owners, special mode bits and the root's own entry count",
                        List.of(new Layouts.Layer()
                                .entry("./", "", 0751, entry -> {})
                                .entry("su", "x", 06755, entry -> entry.setIds(3_000_000, 9))),
                        "su f"),
                new Rule(
                        "names may be long, absolute and not ASCII",
                        List.of(layer().file("x".repeat(200), "").file("/\u0151", "")),
                        "x".repeat(200) + " f,\u0151 f"),
                new Rule("a named pipe is made", List.of(layer().special("p", TarConstants.LF_FIFO)), "p p"));
    }

    private Path unpack(List<Layouts.Layer> layers) throws IOException {
        Layouts layout = new Layouts(Files.createDirectories(directory.resolve("layout")));
        for (Layouts.Layer layer : layers) {
            layout.with(layer);
        }
        layout.tagged("v1");
        return unpackLayout();
    }

    private Path unpackLayout() throws IOException {
        Path root = directory.resolve("rootfs");
        new ImageUnpacker(ROOT, 1 << 20)
                .unpack(
                        ImageLayout.read(new ImageName(directory + "/layout", "v1", ""), FileAccess.local()),
                        root,
                        bytes -> {});
        return root;
    }

    private static List<String> find(Path root, String... expression) {
        List<String> words = new ArrayList<>(List.of(root.toString()));
        words.addAll(List.of(expression));
        return ((Program.Output) run("find", words)).text().lines().sorted().toList();
    }

    private static Program.Result run(String program, List<String> arguments) {
        return new Program(program, Program.Bounds.ofSystem(Duration.ofMinutes(2))).run(arguments);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void followsTheSpecification(Rule rule) throws IOException {
        assumeTrue(rule.files().matches("\\p{ASCII}*") || "UTF-8".equals(System.getProperty("sun.jnu.encoding")));
        assertThat(String.join(",", find(unpack(rule.layers()), "-mindepth", "1", "-printf", "%P %y\\n")))
                .isEqualTo(rule.files());
    }

    @ParameterizedTest
    @MethodSource("rules")
    void agreesWithUmoci(Rule rule) throws IOException {
        assumeTrue(ROOT && Tools.path("umoci").isPresent(), "needs root and umoci");
        assumeTrue(rule.files().matches("\\p{ASCII}*") || "UTF-8".equals(System.getProperty("sun.jnu.encoding")));
        Path ours = unpack(rule.layers());
        Path theirs = directory.resolve("umoci");
        assertThat(run("umoci", List.of("raw", "unpack", "--image", directory + "/layout:v1", theirs.toString())))
                .isInstanceOf(Program.Output.class);
        String[] attributes = {
            "-printf", "%P %y %m %U:%G", "!", "-type", "d", "-printf", " %n %s %l", ",", "-printf", "\\n"
        };
        assertThat(find(ours, attributes)).isEqualTo(find(theirs, attributes));
    }

    @Test
    void filesLinksAndDirectoriesHaveTheTimesOfTheirEntries() throws IOException {
        Path root = unpack(List.of(lower().symlink("a/l", "old"), new Layouts.Layer().file("a/b/new", "")));
        assertThat(find(root, "-printf", "%Ts\\n")).containsOnly(Long.toString(Layouts.TIME.to(TimeUnit.SECONDS)));
    }

    @Test
    void userAttributesAreKept() throws IOException {
        assumeTrue(Files.getFileStore(directory).supportsFileAttributeView("user"), "no extended attributes here");
        Path root =
                unpack(List.of(layer().entry("f", "", 0644, entry -> entry.addPaxHeader("SCHILY.xattr.user.k", "v"))));
        assertThat((byte[]) Files.getAttribute(root.resolve("f"), "user:k"))
                .asString()
                .isEqualTo("v");
    }

    @Test
    void readsZstd() throws IOException {
        new Layouts(Files.createDirectories(directory.resolve("layout")))
                .withZstd(layer().file("f", "packed"))
                .tagged("v1");
        assertThat(unpackLayout().resolve("f")).hasContent("packed");
    }

    @Test
    void aLayerMayEndAfterItsLastFileButNotWithinIt() throws IOException {
        byte[] tar = new GZIPInputStream(new ByteArrayInputStream(
                        new Layouts.Layer().file("f", "content").zipped()))
                .readAllBytes();
        int end = new String(tar, StandardCharsets.ISO_8859_1).indexOf("content") + "content".length();
        LayerUnpacker unpacker = new LayerUnpacker(directory, false, 1 << 20);
        unpacker.lay(new ByteArrayInputStream(tar, 0, end));
        assertThat(directory.resolve("f")).hasContent("content");
        assertThatThrownBy(() -> unpacker.lay(new ByteArrayInputStream(tar, 0, end - 1)))
                .hasMessageContaining("Truncated");
    }

    @Test
    void refusesAHeaderThatWouldFillTheMemory() {
        assertThatThrownBy(() -> unpack(List.of(layer().entry(
                                "f", "", 0644, entry -> entry.addPaxHeader("comment", "x".repeat(2 << 20))))))
                .hasMessageContaining("a header of more than");
    }

    @Test
    void countsASparseFileWithItsWholeSize() throws IOException {
        Path sparse = directory.resolve("sparse");
        try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw")) {
            file.setLength(64 << 20);
        }
        Path tar = directory.resolve("sparse.tar");
        assertThat(run("tar", List.of("-C", directory.toString(), "-cSf", tar.toString(), "sparse")))
                .isInstanceOf(Program.Output.class);
        try (InputStream layer = Files.newInputStream(tar)) {
            LayerUnpacker unpacker =
                    new LayerUnpacker(Files.createDirectory(directory.resolve("root")), false, 1 << 20);
            assertThatThrownBy(() -> unpacker.lay(layer)).hasMessageContaining("(expected: at most");
        }
    }
}
