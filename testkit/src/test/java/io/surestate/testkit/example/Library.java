package io.surestate.testkit.example;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A scheduler library with its runtime. Python takes the package from a wheel, as users do. */
enum Library {
    JAVA,
    DEBIAN_PYTHON,
    CURRENT_PYTHON;

    private static final List<String> JVM = List.of(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"));

    /** The command that runs the manual's example. */
    List<String> bestFit() throws IOException, InterruptedException {
        return this == JAVA
                ? java(Repository.file("conf/examples/scheduler/BestFit.java").toString())
                : python("conf/examples/scheduler/best_fit.py");
    }

    List<String> fifo() throws IOException, InterruptedException {
        return this == JAVA ? java(FifoScheduler.class.getName()) : python("testkit/src/test/python/fifo_scheduler.py");
    }

    List<String> rackPack() throws IOException, InterruptedException {
        return this == JAVA ? java(RackScheduler.class.getName()) : python("conf/examples/scheduler/rack_pack.py");
    }

    /** Returns the example of this name that places by telemetry. */
    List<String> byTelemetry(String name) throws IOException, InterruptedException {
        return this == JAVA
                ? java(TelemetrySchedulers.class.getName(), name)
                : python("conf/examples/scheduler/" + name + ".py");
    }

    /** Returns a scheduler that preempts jobs once they have had so many GPU hours. */
    List<String> tiresias(String hours) throws IOException, InterruptedException {
        return this == JAVA
                ? java(PreemptingScheduler.class.getName(), hours)
                : python("conf/examples/scheduler/tiresias.py", hours);
    }

    private static List<String> java(String... arguments) {
        return Stream.concat(JVM.stream(), Stream.of(arguments)).toList();
    }

    /** Skips the test if this Python lacks grpcio. */
    List<String> python(String file, String... arguments) throws IOException, InterruptedException {
        Path frameworks = Path.of(System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", ""));
        Path python = this == DEBIAN_PYTHON ? Path.of("/usr/bin/python3") : frameworks.resolve("grpc/bin/python");
        assumeTrue(
                Files.exists(this == DEBIAN_PYTHON ? Path.of("/usr/lib/python3/dist-packages/grpc") : python),
                "skipped: no grpcio (expected: python3-grpcio, .ci/frameworks and SURESTATE_FRAMEWORKS)");
        return Stream.concat(
                        Stream.of(
                                "env",
                                "PYTHONPATH=" + PythonWheel.file(),
                                python.toString(),
                                Repository.file(file).toString()),
                        Stream.of(arguments))
                .toList();
    }
}
