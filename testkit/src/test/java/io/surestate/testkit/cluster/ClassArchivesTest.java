package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.server.ServerMain;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("packaging")
class ClassArchivesTest {
    @Test
    void theServersArchiveCoversReplicationAndRecovery() throws IOException {
        List<String> arguments = ClassArchives.arguments(ServerMain.class.getName());
        assumeTrue(arguments.size() > 3, "archives need jars");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+PrintSharedArchiveAndExit"));
        command.addAll(arguments);

        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        String[] words = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\\s+", -1);

        assertThat(words)
                .contains(
                        "org.apache.ratis.thirdparty.io.grpc.netty.NettyClientHandler",
                        "org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler",
                        "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogReader");
    }
}
