package io.surestate.agent.telemetry;

import io.surestate.agent.core.TelemetrySample;
import io.surestate.agent.traffic.NetworkUse;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Telemetry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import oshi.hardware.HardwareAbstractionLayer;
import oshi.nativefree.SystemInfo;

/** This machine as OSHI sees it. {@link #refresh} may be slow and belongs to one thread; {@link #newest} is for any. */
public final class MachineTelemetry {
    private final HardwareAbstractionLayer hardware = new SystemInfo().getHardware();
    private final NetworkUse network;
    private final LongSupplier nanos;
    private final MemoryBandwidth bandwidth;
    private final Supplier<List<DeviceTelemetry>> devices;
    private volatile @Nullable TelemetrySample newest;
    private long samples;

    /**
     * @param nanos a clock that only goes forward
     * @param devices how they are doing, ascending by ordinal
     * @param readers run the reads of network counters, which may hang
     */
    public MachineTelemetry(LongSupplier nanos, Supplier<List<DeviceTelemetry>> devices, Path sysfs, Executor readers) {
        this.network = new NetworkUse(sysfs, nanos, readers);
        this.bandwidth = new MemoryBandwidth(sysfs.resolve("fs/resctrl"));
        this.nanos = nanos;
        this.devices = devices;
    }

    /** Reads everything anew. */
    public void refresh() {
        network.poll();
        Counters now = counters();
        Telemetry.Builder telemetry = Readings.of(now, devices.get()).toBuilder();
        bandwidth.sample(nanos.getAsLong()).ifPresent(telemetry::setMemoryBandwidthBytesPerSecond);
        HostReadings.read(now.load()).ifPresent(telemetry::setHost);
        newest = new TelemetrySample(++samples, telemetry.build());
    }

    /** The last reading; empty = there was none yet. */
    public Optional<TelemetrySample> newest() {
        return Optional.ofNullable(newest);
    }

    private Counters counters() {
        return new Counters(
                Math.max(1, hardware.getProcessor().getLogicalProcessorCount()),
                hardware.getProcessor().getSystemLoadAverage(1)[0],
                hardware.getMemory().getTotal() - hardware.getMemory().getAvailable(),
                hardware.getSensors().getCpuTemperature(),
                network.milli());
    }
}
