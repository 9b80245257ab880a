package io.surestate.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Builds the wheel of the Python package as {@code dist} does, once in each JVM. Thread-safe. */
public final class PythonWheel {
    private static @Nullable Path wheel;

    private PythonWheel() {}

    public static synchronized Path file() throws IOException, InterruptedException {
        if (wheel == null) {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "wheel");
            String out = directory.toString();
            String sources = Repository.file("dist/src/build/java").toString();
            assertThat(ToolProvider.getSystemJavaCompiler()
                            .run(
                                    null,
                                    null,
                                    null,
                                    "-proc:none",
                                    "-d",
                                    out,
                                    "-sourcepath",
                                    sources,
                                    sources + "/Wheel.java"))
                    .isZero();
            Process packer = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin/java").toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            out + ":" + System.getProperty("java.class.path"),
                            "Wheel",
                            Repository.file("").toAbsolutePath().toString(),
                            "0",
                            out)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(packer.getInputStream().readAllBytes(), UTF_8);
            assertThat(packer.waitFor()).as(output).isZero();
            wheel = directory.resolve("surestate-0-py3-none-any.whl");
        }
        return wheel;
    }
}
