package io.surestate.testkit.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.util.List;

/** Lists the Python package as Python itself inspects it: a line for each name, key, parameter and default. */
final class PythonOffer {
    private PythonOffer() {}

    static Offer all() throws IOException, InterruptedException {
        return inspect("all");
    }

    /** Lists what callers must pass. */
    static Offer requirements() throws IOException, InterruptedException {
        return inspect("required");
    }

    private static Offer inspect(String what) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("python3", "-B", "src/test/python/public_names.py", what).redirectErrorStream(true);
        builder.environment()
                .put("PYTHONPATH", Repository.file("client/src/main/python").toString());
        Process python;
        try {
            python = builder.start();
        } catch (IOException missing) {
            return abort("skipped: no python3");
        }
        List<String> lines = python.inputReader(UTF_8).lines().toList();
        assertThat(python.waitFor()).as(String.join("\n", lines)).isZero();
        Offer offer = new Offer();
        lines.forEach(offer::add);
        return offer;
    }
}
