package io.surestate.slurm.step;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PmiPortTest implements PmiPort.Listener {
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    @Override
    public void joined() {}

    @Override
    public void received(int node, String line) {
        heard.add(node + ": " + line);
    }

    private static Socket connect(PmiPort port, String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.number());
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    @Test
    void strangersAndANodeThatDoesNotReadHoldBackNobody() throws Exception {
        PmiPort port = new PmiPort(2, "secret", 0);
        FutureTask<Boolean> serving = new FutureTask<>(() -> {
            port.serve(this);
            return true;
        });
        new Thread(serving).start();
        String keys = "put key value\n".repeat(1 << 20);
        port.send(1, "early\n");
        try (Socket silent = connect(port, "");
                Socket wrong = connect(port, "sekret000000abort 1\n");
                Socket unknown = connect(port, "secret000002abort 1\n");
                Socket stalled = connect(port, port.greeting(0) + "barrier\n");
                Socket reading = connect(port, port.greeting(1) + "barrier\n")) {
            assertThat(List.of(heard.take(), heard.take())).containsExactlyInAnyOrder("0: barrier", "1: barrier");
            port.sendToAll(keys);

            assertThat(reading.getInputStream().readNBytes(6 + keys.length()))
                    .asString(StandardCharsets.ISO_8859_1)
                    .isEqualTo("early\n" + keys);
            assertThat(stalled.getInputStream().readNBytes(keys.length())).hasSize(keys.length());
            assertThat(wrong.getInputStream().read()).isNegative();
            assertThat(unknown.getInputStream().read()).isNegative();
            port.close();
            assertThat(silent.getInputStream().read()).isNegative();
        }
        assertThat(serving.get()).isTrue();
        assertThat(heard).isEmpty();
    }
}
