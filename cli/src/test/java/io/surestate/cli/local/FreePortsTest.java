package io.surestate.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    /** Where Linux begins to choose ports for programs that name none, by default. */
    private static final int FIRST_EPHEMERAL = 32_768;

    @Test
    void aPortIsGivenOnceThoughNobodyListensThereYet() {
        assertThat(IntStream.range(0, 400).mapToObj(each -> FreePorts.take(1).get(0)))
                .doesNotHaveDuplicates();
    }

    @Test
    void theKernelGivesThePortsToNoOtherProgram() {
        assertThat(FreePorts.take(9)).hasSize(9).allMatch(port -> port < FIRST_EPHEMERAL && FreePorts.isFree(port));
    }

    @Test
    void skipsPortsThatAnotherProgramListensOn() throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        int next = IntStream.iterate(FreePorts.take(1).get(0) + 1, port -> port + 1)
                .filter(FreePorts::isFree)
                .findFirst()
                .orElseThrow();
        try (ServerSocket listening = new ServerSocket(next, 1, here)) {
            assertThat(FreePorts.take(9)).doesNotContain(listening.getLocalPort());
        }
    }
}
