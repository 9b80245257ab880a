package io.surestate.testkit.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three GPUs whose device files are harmless ones that every machine has. */
public final class StandInGpus {
    public static final List<String> FILES = List.of("/dev/full", "/dev/zero", "/dev/random");

    private StandInGpus() {}

    /** Writes a discovery plug-in that lists the first {@code count} of them, GPU-0 on. */
    public static Path plugin(Path directory, int count) throws IOException {
        String devices = IntStream.range(0, count)
                .mapToObj(n -> "{ordinal: %d, kind: GPU, vendor: NVIDIA, model: T, hardwareId: GPU-%d, files: [%s]}"
                        .formatted(n, n, FILES.get(n)))
                .collect(Collectors.joining(", "));
        return UserShell.script(directory.resolve("gpus"), "echo 'devices: [" + devices + "]'");
    }
}
