package io.surestate.agent;

import io.surestate.agent.core.AgentCore;
import io.surestate.manifest.hardware.FakeNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Disconnects each simulated node while a file of its name is in the directory {@code down}. If a pool switches the nodes, they also
 * need such a file in {@code power}. Only the agent thread uses it.
 */
final class FakePower {
    private final Optional<Path> power;
    private final Path down;
    private final List<AgentCore> cores;
    private final BitSet off = new BitSet();

    /** @param cores in the order of their numbers */
    FakePower(Path power, Path down, List<AgentCore> cores) {
        this.power = Optional.of(power).filter(Files::isDirectory);
        this.down = down;
        this.cores = cores;
    }

    void poll(long nowMillis) {
        Optional<Set<String>> on = power.map(FakePower::list);
        Set<String> failed = Files.isDirectory(down) ? list(down) : Set.of();
        if (on.isEmpty() && failed.isEmpty() && off.isEmpty()) {
            return;
        }
        for (int number = 0; number < cores.size(); number++) {
            String name = FakeNodes.name(number);
            boolean runs = on.map(names -> names.contains(name)).orElse(true) && !failed.contains(name);
            if (runs == off.get(number)) {
                off.flip(number);
                if (runs) {
                    cores.get(number).reopen(nowMillis);
                } else {
                    cores.get(number).close();
                }
            }
        }
    }

    private static Set<String> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
