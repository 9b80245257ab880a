package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.command.Caller;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InvocationTest {
    private static String printedBy(String argument) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = new Invocation(InputStream.nullInputStream(), out, out, Map.of(), false, () -> false, Caller.SELF)
                .run(argument);
        assertThat(code).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void theVersionIsAnOptionToo() {
        assertThat(printedBy("--version")).isNotEmpty().isEqualTo(printedBy("version"));
    }
}
