package io.surestate.cli.resident;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.cli.FakeCluster;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command service, as a client sees it. */
@Timeout(300)
@Tag("slow")
class ResidentServerTest {
    private static final String FACTS = "2001|alice|/home/alice|/work|OTHER|mnt:[1]|";

    @TempDir
    private Path directory;

    private final List<SocketChannel> clients = new ArrayList<>();
    private final FakeCluster cluster = new FakeCluster();
    private Path socket;
    private Host host;
    private ResidentServer server;
    private FutureTask<Boolean> serving;

    @BeforeEach
    void start() throws IOException {
        socket = directory.resolve("socket");
        host = Host.of(true, anyServers -> true, Files.createFile(directory.resolve("cli.jar")));
        server = ResidentServer.bind(socket, host);
        serving = new FutureTask<>(() -> {
            try (ResidentServer running = server) {
                running.serve((idle, hasServed) -> false);
            }
            return true;
        });
        new Thread(serving).start();
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
        for (SocketChannel client : clients) {
            client.close();
        }
        serving.get();
        cluster.close();
    }

    private Frames connect() throws IOException {
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        clients.add(client);
        return new Frames(client);
    }

    private Frames send(String request) throws IOException {
        Frames frames = connect();
        assertThat(frames.read().type()).isEqualTo(Frames.HELLO);
        frames.write(Frames.REQUEST, request.replace('|', '\0').getBytes(UTF_8));
        return frames;
    }

    /** Plays a client that has only these files. Returns the frames other than questions about files. */
    private List<String> run(String command, String variables, Map<String, String> files) throws IOException {
        Frames frames = send(FACTS + command.split(" ", -1).length + "|" + command.replace(' ', '|') + "|SSCTL_SERVER|"
                + cluster.address() + variables);
        List<String> seen = new ArrayList<>();
        while (seen.stream().noneMatch(frame -> frame.matches("[XD] .*"))) {
            Frames.Frame frame = frames.read();
            String text = UTF_8.decode(frame.payload()).toString();
            if (frame.type() == Frames.STATUS || frame.type() == Frames.READ_FILE) {
                String content = files.get(text.substring(text.indexOf('\0') + 1));
                frames.write(
                        content == null ? Frames.FAILURE : Frames.ANSWER,
                        (content == null ? "2 No such file" : frame.type() == Frames.STATUS ? "33152" : content)
                                .getBytes(UTF_8));
            } else {
                seen.add(frame.type() + " " + text);
            }
            if (frame.type() == Frames.COMMIT) {
                frames.write(Frames.ANSWER);
            }
        }
        return seen;
    }

    @Test
    void aJobHasTheFilesAndFactsOfItsCallerAndNoneOfTheService() throws IOException {
        Path own = Files.writeString(directory.resolve("own.sh"), "#!/bin/sh\necho of the service\n");
        Map<String, String> files = Map.of(
                "job.sh", "#!/bin/sh\n#SBATCH -w ./hosts\necho of the caller\n",
                "./hosts", "wanted-node",
                "/proc/self/status", "Umask:\t0127\n",
                "/proc/sys/kernel/hostname", "callers-host\n");

        assertThat(run("slurm sbatch " + own, "", files).toString()).contains("no such file", "X 2");
        assertThat(run("job submit job.sh", "", files)).containsSubsequence("W ", "X 0");

        assertThat(cluster.submitted.toString())
                .contains("of the caller", "wanted-node", "0127", "callers-host", "alice", "/work");
    }

    @ParameterizedTest
    @CsvSource({
        "dev, '', ''",
        "job cancel --force x, '', ''",
        "job run --upload . true, '', user",
        "job run -it sh, '', ''",
        "slurm squeue, |TZ|AAA3BBB, ''",
        "slurm srun true, '', user",
        "slurm sbatch --wait --wrap true, '', user",
        "job run --follow true, '', user",
        "job list --watch, '', user",
        "whoami --ca /c --cert /p --key /k, '', user"
    })
    void whatIsLongOrNeedsAKeyOrAProcessStartsOverBeforeItChangesAnything(
            String command, String variables, String where) throws IOException {
        assertThat(run(command, variables, Map.of())).endsWith("D " + where).doesNotContain("W ", "T ");
        assertThat(cluster.submitted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {FACTS + "1|@arguments", FACTS + "9|ps", "x", FACTS + "1|ps|VARIABLE"})
    void aRequestThatItCannotReadGetsNoFrame(String request) throws IOException {
        assertThatThrownBy(send(request)::read).isInstanceOf(IOException.class);
    }

    @Test
    void aClientThatSendsTooMuchIsCutOff() throws IOException {
        Frames large = connect();
        large.read();
        assertThatThrownBy(() -> large.write(Frames.REQUEST, new byte[Frames.PAYLOAD_BYTES_MAX + 1]))
                .isInstanceOf(IOException.class);

        Frames talkative = send(FACTS + "1|ps");
        assertThatThrownBy(() -> {
                    while (true) {
                        talkative.write(Frames.INPUT, new byte[1]);
                    }
                })
                .isInstanceOf(IOException.class);
    }

    @Test
    void aCallBeyondTheLimitHearsFromTheServiceWhileItWaitsForItsTurn() throws IOException {
        for (int call = 0; call < Admission.RUNNING_PER_ACCOUNT_MAX; call++) {
            assertThat(connect().read().type()).isEqualTo(Frames.HELLO);
        }
        Frames waiting = connect();
        assertThat(waiting.read().type()).isEqualTo(Frames.PING);

        clients.get(0).close();

        char type = Frames.PING;
        while (type == Frames.PING) {
            type = waiting.read().type();
        }
        assertThat(type).isEqualTo(Frames.HELLO);
    }

    @Test
    void anUpgradeEndsTheProcessAndRemovesItsSocket() throws Exception {
        Files.delete(host.program());

        serving.get();

        assertThat(socket).doesNotExist();
    }

    @Test
    void aReplacedProcessLeavesTheSocketOfItsSuccessor() throws Exception {
        try (ResidentServer successor = ResidentServer.bind(socket, host)) {
            serving.get();
            assertThat(socket).exists();
            successor.stop();
        }
    }
}
