package io.surestate.agent.device;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.NvlinkCounters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Monitors NVLink traffic and error counters. {@link #refresh} blocks as long as the tool and belongs to one thread; any
 * thread may call {@link #with}.
 */
public final class NvlinkWatch {
    /** Polls to skip after a result without counters, as on GPUs without links. */
    static final int POLLS_UNTIL_RETRY = 10;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double BITS_PER_BYTE = 8;

    /** What was counted at one moment. */
    private record Counts(long nanos, NvlinkCounters bytes, NvlinkCounters errors) {}

    private final Program nvidiaSmi;
    private final LongSupplier nanos;
    private Counts before = new Counts(0, NvlinkCounters.NONE, NvlinkCounters.NONE);
    private int pollsToSkip;
    private int emptyPolls;
    private volatile Map<Integer, DeviceTelemetry> readings = Map.of();

    /** @param nanos a clock that only goes forward */
    public NvlinkWatch(Program nvidiaSmi, LongSupplier nanos) {
        this.nvidiaSmi = nvidiaSmi;
        this.nanos = nanos;
    }

    /**
     * Reads the counters, if the node has NVIDIA GPUs that report any.
     *
     * @return the link problem; empty if none
     */
    public String refresh(NodeSpec node) {
        Map<Integer, String> gpus = gpus(node);
        if (gpus.isEmpty() || --pollsToSkip > 0) {
            return "";
        }
        Counts now = count();
        boolean empty = now.bytes().isEmpty() && now.errors().isEmpty();
        emptyPolls = empty ? emptyPolls + 1 : 0;
        // One failure on a node that has had counters does not mean that it has no links.
        pollsToSkip = empty && (emptyPolls > 1 || before.errors().isEmpty()) ? POLLS_UNTIL_RETRY : 0;
        readings = gpus.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, gpu -> reading(now, gpu.getValue())));
        String worse = gpus.entrySet().stream()
                .filter(gpu -> now.errors().addedSince(before.errors(), gpu.getValue()) > 0)
                .map(gpu -> "device " + gpu.getKey())
                .collect(Collectors.joining(", "));
        before = new Counts(now.nanos(), now.bytes(), now.errors().isEmpty() ? before.errors() : now.errors());
        return worse.isEmpty() ? "" : "NVLink errors are rising on " + worse;
    }

    /** Hardware ids by ordinal. */
    private static Map<Integer, String> gpus(NodeSpec node) {
        Map<Integer, String> gpus = new TreeMap<>();
        node.getDevicesList().stream()
                .filter(device -> device.getVendor().equals("NVIDIA") && device.getParentPlusOne() == 0)
                .forEach(device -> gpus.put(device.getOrdinal(), device.getHardwareId()));
        return gpus;
    }

    private DeviceTelemetry reading(Counts now, String gpu) {
        double seconds = (now.nanos() - before.nanos()) / NANOS_PER_SECOND;
        return DeviceTelemetry.newBuilder()
                .setDeviceLinkBitsPerSecond(
                        Math.round(BITS_PER_BYTE * now.bytes().addedSince(before.bytes(), gpu) / seconds))
                .setDeviceLinkErrors(now.errors().total(gpu))
                .build();
    }

    private Counts count() {
        NvlinkCounters bytes = query(NvlinkCounters.TRAFFIC, NvlinkCounters::bytes);
        long then = nanos.getAsLong();
        return new Counts(then, bytes, query(NvlinkCounters.ERRORS, NvlinkCounters::errors));
    }

    private NvlinkCounters query(List<String> question, Function<String, NvlinkCounters> reader) {
        return reader.apply(
                SmiSource.printed(new NvidiaSmi(nvidiaSmi).query(question)).text());
    }

    /** These readings, with what is known of the links of each. */
    public List<DeviceTelemetry> with(List<DeviceTelemetry> devices) {
        Map<Integer, DeviceTelemetry> links = readings;
        return devices.stream()
                .map(device -> Optional.ofNullable(links.get(device.getOrdinal()))
                        .map(link -> device.toBuilder().mergeFrom(link).build())
                        .orElse(device))
                .toList();
    }
}
