package io.surestate.cli.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UploadArchiveTest {
    @TempDir
    private Path root;

    @Test
    void unchangedFilesGiveTheSameBytesAndTooManyAreRefused() throws IOException {
        Path directory = Files.createDirectory(root.resolve("project"));
        byte[] noise = new byte[100_000];
        new Random(1).nextBytes(noise);
        Files.write(directory.resolve("weights"), noise);
        UploadArchive.write(all(directory), root.resolve("first"), 200_000, warning -> {});
        Files.write(Files.createDirectory(directory.resolve(".git")).resolve("pack"), noise);
        UploadArchive.write(all(directory), root.resolve("second"), 200_000, warning -> {});

        assertThat(root.resolve("second")).hasSameBinaryContentAs(root.resolve("first"));
        assertThatThrownBy(() -> UploadArchive.write(all(directory), root.resolve("third"), 65_535, warning -> {}))
                .hasMessageContainingAll("at most 64Ki after compression", "\"weights\" has");
    }

    private static List<UploadFiles.Entry> all(Path directory) throws IOException {
        return new UploadFiles(true, List.of()).list(directory);
    }

    private Path project(String... files) throws IOException {
        Path directory = Files.createDirectories(root.resolve("project"));
        for (String file : files) {
            Files.createDirectories(directory.resolve(file).getParent());
            Files.writeString(directory.resolve(file), "");
        }
        return directory;
    }

    private static List<String> files(UploadFiles upload, Path directory) throws IOException {
        return upload.list(directory).stream()
                .filter(entry ->
                        !entry.attributes().isDirectory() && !entry.name().endsWith(".gitignore"))
                .map(UploadFiles.Entry::name)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void leavesOutWhatGitWouldAndWhatIsExcluded(String newline) throws IOException {
        Path directory =
                project("a.log", "build/x", "src/build", "src/keep.log", "src/b.log", "src/top", "top", "train.py");
        Files.writeString(
                directory.resolve(".gitignore"), "\uFEFF" + String.join(newline, "*.log", "# c", "", "build/", "/top"));
        Files.writeString(directory.resolve("src/.gitignore"), "!keep.log" + newline);

        assertThat(files(new UploadFiles(true, List.of()), directory))
                .containsExactly("src/build", "src/keep.log", "src/top", "train.py");
        assertThat(files(new UploadFiles(true, List.of("src", "!a.log")), directory))
                .containsExactly("a.log", "train.py");
        assertThat(files(new UploadFiles(false, List.of("*.log")), directory))
                .containsExactly("build/x", "src/build", "src/top", "top", "train.py");
    }

    @Test
    void warnsOfEachPatternThatMatchesNothing() throws IOException {
        UploadFiles upload = new UploadFiles(true, List.of("./data", "*.log", "a.*", "!keep", "src/", "!b.log"));
        assertThat(files(upload, project("data/x", "a.log", "b.log", "src/keep")))
                .containsExactly("b.log", "data/x");
        assertThat(upload.warnings())
                .map(warning -> warning.substring(0, warning.indexOf(" matches nothing")))
                .containsExactly("--exclude \"./data\"", "--exclude \"!keep\"");
    }

    @Test
    void keepsModes() throws IOException {
        Path directory = project("key", "run");
        Files.setPosixFilePermissions(directory.resolve("key"), PosixFilePermissions.fromString("r--------"));
        Files.setPosixFilePermissions(directory.resolve("run"), PosixFilePermissions.fromString("rwxrwx---"));
        UploadArchive.write(all(directory), root.resolve("archive"), 200_000, warning -> {});
        try (TarArchiveInputStream tar =
                new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(root.resolve("archive"))))) {
            assertThat(List.of(tar.getNextEntry().getMode(), tar.getNextEntry().getMode()))
                    .containsExactly(0400, 0770);
        }
    }

    @Test
    void refusesANameThatIsNoText() throws Exception {
        Path directory = project();
        assertThat(new ProcessBuilder("sh", "-c", "touch \"$(printf 'caf\\351')\"")
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        assertThatThrownBy(() -> all(directory)).hasMessageContainingAll("file name", "caf", "UTF-8");
        assertThat(new UploadFiles(true, List.of("caf*")).list(directory)).isEmpty();
    }

    @Test
    void refusesALinkWhoseTargetIsNoText() throws Exception {
        Path directory = project();
        assertThat(new ProcessBuilder("sh", "-c", "ln -s a//b/ fine; ln -s \"/data/$(printf 'caf\\351')/x\" menu")
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        assertThatThrownBy(() -> all(directory)).hasMessageContainingAll("link", "menu", "UTF-8");
        assertThat(files(new UploadFiles(true, List.of("menu")), directory)).containsExactly("fine");
    }

    @Test
    void namesTheDirectoryWhoseFilesTogetherAreTheLargest() throws IOException {
        Path directory = project("data/a", "data/raw/b", "model");
        for (String file : List.of("data/a", "data/raw/b", "model")) {
            try (RandomAccessFile sparse =
                    new RandomAccessFile(directory.resolve(file).toFile(), "rw")) {
                sparse.setLength((file.equals("model") ? 3L : 2L) << 30);
            }
        }
        assertThatThrownBy(() -> UploadArchive.write(all(directory), root.resolve("archive"), 200_000, warning -> {}))
                .hasMessageContainingAll("\"data\" has 4", "--exclude");
    }
}
