package io.surestate.agent;

import io.surestate.agent.core.AgentCore;
import io.surestate.manifest.hardware.FakeNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Connects each simulated node only while a file of its name is in a directory. Agent thread only. */
final class FakePower {
    private final Path directory;
    private final List<AgentCore> cores;
    private final BitSet off = new BitSet();

    /** @param cores in the order of their numbers */
    FakePower(Path directory, List<AgentCore> cores) {
        this.directory = directory;
        this.cores = cores;
    }

    void poll(long nowMillis) {
        Set<String> on;
        try (Stream<Path> files = Files.list(directory)) {
            on = files.map(file -> String.valueOf(file.getFileName())).collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int number = 0; number < cores.size(); number++) {
            if (on.contains(FakeNodes.name(number)) == off.get(number)) {
                off.flip(number);
                if (off.get(number)) {
                    cores.get(number).close();
                } else {
                    cores.get(number).reopen(nowMillis);
                }
            }
        }
    }
}
