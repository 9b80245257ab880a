package io.surestate.testkit.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A class that {@code .ci/stale-classes} leaves by mistake would let {@code .ci/test} pass on outdated code. */
class StaleClassesTest {
    private static final FileTime WRITTEN = FileTime.fromMillis(1_000_000);
    private static final FileTime COMPILED = FileTime.fromMillis(2_000_000);
    private static final FileTime EDITED = FileTime.fromMillis(3_000_000);

    @TempDir
    private Path root;

    private List<String> compiled;

    @BeforeEach
    void compileTwoModules() throws IOException {
        write("low/src/main/protobuf/job.proto", "");
        source("low/target/generated-sources/protobuf", "Job", "class Job { class Builder {} }");
        source("low/src/main/java", "Limits", "class Limits { static final int MAX = 1; class Part {} }");
        source("low/src/main/java", "Base", "class Base { void run() {} }\nclass Second {}");
        source("low/src/main/java", "Derived", "class Derived { static final int TWICE =\n 2 * Limits.MAX; }");
        source("low/src/main/java", "Child", "class Child extends Base {}");
        source("high/src/main/java", "Inlines", "class Inlines { int max() { return Limits.MAX; } }");
        source("high/src/main/java", "InlinesTwice", "class InlinesTwice { int max() { return Derived.TWICE; } }");
        source("high/src/main/java", "CallsChild", "class CallsChild { void run(Child child) { child.run(); } }");
        source("high/src/main/java", "CallsInlines", "class CallsInlines { int max = new Inlines().max(); }");
        source("high/src/main/java", "HasJob", "class HasJob { Job.Builder job; Second second; }");
        source("low/src/main/java", "Codes", "class Codes { static final int NONE = 0; }");
        source("high/src/main/java", "Compares", "class Compares { boolean is(int i) { return i > Codes.NONE; } }");
        source(
                "high/src/main/java",
                "Switches",
                "import static io.surestate.Codes.NONE;\nclass Switches { void on(int i) { switch (i) { case NONE: } } }");
        for (String module : List.of("low", "high")) {
            List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", classes("low")));
            arguments.addAll(List.of("-d", classes(module)));
            files(root.resolve(module), ".java").forEach(file -> arguments.add(file.toString()));
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                    .isZero();
        }
        for (Path file : files(root, ".class")) {
            Files.setLastModifiedTime(file, COMPILED);
        }
        compiled = classNames();
    }

    @Test
    void nothingIsStaleWithoutAChange() throws Exception {
        assertThat(deleted()).isEmpty();
    }

    @Test
    void aChangedConstantOutdatesTheClassesThatInlineItOrAConstantMadeOfIt() throws Exception {
        edit("low/src/main/java/io/surestate/Limits.java");

        assertThat(deleted()).containsExactlyInAnyOrder("Limits", "Limits$Part", "Derived", "Inlines", "InlinesTwice");
    }

    @Test
    void aChangedConstantOutdatesTheClassesWhoseFilesKeepNoTraceOfIt() throws Exception {
        edit("low/src/main/java/io/surestate/Codes.java");

        assertThat(deleted()).containsExactlyInAnyOrder("Codes", "Compares", "Switches");
    }

    @Test
    void usersInOtherModulesStayStaleAfterTheChangedModuleIsCompiled() throws Exception {
        edit("low/src/main/java/io/surestate/Limits.java");
        for (Path file : files(root.resolve("low"), ".class")) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(EDITED.toMillis() + 1_000));
        }

        assertThat(deleted()).containsExactlyInAnyOrder("Inlines", "InlinesTwice");
    }

    @Test
    void aChangedSuperclassOutdatesTheUsersOfItsSubclasses() throws Exception {
        edit("low/src/main/java/io/surestate/Base.java");

        assertThat(deleted()).containsExactlyInAnyOrder("Base", "Second", "Child", "CallsChild", "HasJob");
    }

    @Test
    void aDeletedSourceTakesItsClassesAndOutdatesTheirUsers() throws Exception {
        Files.delete(root.resolve("high/src/main/java/io/surestate/Inlines.java"));

        assertThat(deleted()).containsExactlyInAnyOrder("Inlines", "CallsInlines");
    }

    @Test
    void aChangedSchemaOutdatesTheUsersOfGeneratedCode() throws Exception {
        edit("low/src/main/protobuf/job.proto");

        assertThat(deleted()).containsExactly("HasJob");
    }

    private List<String> deleted() throws IOException, InterruptedException {
        Process script = new ProcessBuilder(Repository.file(".ci/stale-classes").toString())
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(script.getInputStream()).isEmpty();
        assertThat(script.waitFor()).isZero();
        List<String> left = classNames();
        return compiled.stream().filter(name -> !left.contains(name)).toList();
    }

    private void source(String directory, String name, String text) throws IOException {
        write(directory + "/io/surestate/" + name + ".java", "package io.surestate;\n" + text);
    }

    private void write(String path, String text) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        Files.setLastModifiedTime(Files.writeString(file, text), WRITTEN);
    }

    private void edit(String path) throws IOException {
        Files.setLastModifiedTime(root.resolve(path), EDITED);
    }

    private String classes(String module) {
        return root.resolve(module + "/target/classes").toString();
    }

    private List<String> classNames() throws IOException {
        return files(root, ".class").stream()
                .map(file -> file.getFileName().toString().replace(".class", ""))
                .toList();
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
