package io.surestate.agent.step.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.OwnerProtocol;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Speaks to the owner over its socket. No srun holds a lock here, so one is dead as soon as its connection is closed. */
@Timeout(60)
class StepServerTest {
    /** This asks for the only CPU of both nodes, and the next two for that of one. */
    private static final String BOTH = " acquire -1 0 0 1 1 2 1 0 1 0 2 : 0 1 0";

    private static final String FIRST = " acquire -1 0 0 1 1 1 1 0 1 0 1 : 0 1 0";
    private static final String SECOND_AT_ONCE = " acquire 0 0 0 1 1 1 1 0 1 1 1 : 0 1 0";

    @TempDir
    Path root;

    private final BlockingQueue<CompletableFuture<Boolean>> calls = new LinkedBlockingQueue<>();
    private final List<Srun> sruns = new ArrayList<>();
    private final AtomicLong clock = new AtomicLong();
    private volatile boolean jobStops;
    private TaskDirectory task;
    private StepServer server;

    private final class Srun {
        private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        private final BufferedReader answers = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));

        Srun() throws IOException {
            OwnerProtocol.withAddress(task.work(), OwnerProtocol.SOCKET, channel::connect);
            sruns.add(this);
        }

        String ask(String request) throws IOException {
            channel.write(StandardCharsets.UTF_8.encode(request + "\n"));
            return answers.readLine();
        }
    }

    private StepServer newServer() throws IOException {
        return new StepServer(
                directory -> (remains, settled) -> {
                    CompletableFuture<Boolean> call =
                            jobStops ? CompletableFuture.completedFuture(settled) : new CompletableFuture<>();
                    calls.add(call);
                    return call;
                },
                () -> "",
                new SrunAllowance(() -> 0, (id, bytes) -> {}),
                clock::get,
                work -> new Thread(work).start());
    }

    @BeforeEach
    void start() throws IOException {
        task = new TaskDirectory(root.resolve("a long path".repeat(12)).resolve("a-1"));
        Files.createDirectories(task.work());
        server = newServer();
        server.add(task, List.of("n1", "n2"));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        for (Srun srun : sruns) {
            srun.channel.close();
        }
    }

    private void report(String lines) throws IOException {
        Files.writeString(task.work().resolve(StepProtocol.STEP_LOG_FILE), lines, StandardOpenOption.APPEND);
    }

    @Test
    void eachNodeOfAKilledSrunIsFreeOnlyOnceItHasAnswered() throws IOException, InterruptedException {
        Srun killed = new Srun();
        assertThat(killed.ask(1 + BOTH)).startsWith("granted 0 ");
        killed.channel.close();
        CompletableFuture<Boolean> first = calls.take();
        calls.take().complete(false);
        Srun next = new Srun();
        assertThat(next.ask(2 + FIRST)).isEqualTo("queued");

        first.complete(true);

        assertThat(next.answers.readLine()).isEmpty();
        assertThat(next.ask(2 + FIRST)).startsWith("granted 1 ");
        assertThat(new Srun().ask(3 + SECOND_AT_ONCE)).isEqualTo("busy");
    }

    @ParameterizedTest
    @CsvSource({
        "end 0 5 0, granted 1",
        "end 0 5 3, granted 1",
        "end 0 5 137, granted 1",
        "end 0 5 143, granted 1",
        "abort 0 5;end 0 5 137, busy",
        "cancel 0 5;end 0 5 0, busy",
        "abort 0 5;end 0 5 1, busy",
        "nonsense, busy"
    })
    void theNextAgentFreesWithoutAskingOnlyAStepThatEndedByItself(String lines, String answer) throws IOException {
        new Srun().ask(1 + BOTH);
        server.close();
        report(lines.replace(';', '\n') + "\n");
        Files.writeString(new OwnerFiles(task).journal(), "end 1", StandardOpenOption.APPEND);
        server = newServer();
        server.recover(task);

        assertThat(new Srun().ask(2 + SECOND_AT_ONCE)).startsWith(answer);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "-1 service",
                "1 other",
                "1 acquire -1 0 0 0",
                "1 acquire -1 0 0 2147483647",
                "1 acquire -1 0 0 1 1 2 1 0 2 0 1 : 0 1 0 0 1 : 0 1 0",
                "1 acquire -1 1 0 1 1 10000 1 1024 1 0 10000 : 0 1 1024"
            })
    void aBadOrHugeRequestIsRefusedAndHarmsNoOther(String request) throws IOException {
        assertThat(new Srun().ask(request)).startsWith("refused ");
        assertThat(new Srun().ask(2 + BOTH)).startsWith("granted 0 ");
    }

    @Test
    void anSrunThatDiesBeforeItsStartKeepsNoSlotsFromTheCleanUpOfAStoppedJob() throws IOException {
        jobStops = true;
        Srun killed = new Srun();
        killed.ask(1 + BOTH);
        Srun next = new Srun();
        assertThat(next.ask(2 + BOTH)).isEqualTo("queued");

        killed.channel.close();

        assertThat(next.answers.readLine()).isEmpty();
    }

    @Test
    void aSuspendedSrunLosesItsTurn() throws IOException {
        new Srun().ask(1 + BOTH);
        Srun suspended = new Srun();
        suspended.ask(2 + BOTH);
        report("end 0 5 0\n");
        Srun next = new Srun();
        assertThat(next.ask(3 + BOTH)).isEqualTo("queued");

        clock.set(4_000);

        assertThat(next.answers.readLine()).isEmpty();
        assertThat(suspended.answers.readLine()).isEmpty();
        assertThat(suspended.ask(2 + BOTH)).isEqualTo("queued");
    }

    @Test
    void aLinkInThePlaceOfTheLogIsNotFollowed() throws IOException, InterruptedException {
        Path other = Files.createFile(root.resolve("other"));
        Files.delete(task.work().resolve(StepProtocol.STEP_LOG_FILE));
        Files.createSymbolicLink(task.work().resolve(StepProtocol.STEP_LOG_FILE), other);
        Srun killed = new Srun();
        killed.ask(1 + FIRST);
        killed.channel.close();
        calls.take().complete(true);

        assertThat(other).isEmptyFile();
    }

    @Test
    void theAllowanceFollowsTheSrunsWithinThatOfTheNode() throws IOException {
        List<String> limits = new ArrayList<>();
        SrunAllowance allowance = new SrunAllowance(() -> 256 << 20, (id, bytes) -> limits.add(id + (bytes >> 20)));
        allowance.update("a", 8, 8);
        allowance.update("a", 1_000, 2);
        allowance.update("b", 1_000, 2);
        allowance.update("a", 0, 0);
        allowance.update("b", 5_000, 2);

        assertThat(limits).containsExactly("a224", "b32", "a0", "b256");
    }
}
