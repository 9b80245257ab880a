package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.UsageAmounts;
import java.util.function.LongUnaryOperator;

/** Adds up the figures of {@link UsageAmounts}. Not thread-safe. */
public final class Tally {
    private long deviceHeld;
    private long deviceMeasured;
    private long deviceUsed;
    private long cpuHeld;
    private long cpuUsed;
    private long memoryHeld;
    private long energy;
    private long cpuEnergy;

    Tally add(UsageAmounts more) {
        return add(more, LongUnaryOperator.identity());
    }

    /** Adds a part of each figure. */
    Tally add(UsageAmounts more, LongUnaryOperator part) {
        deviceHeld += part.applyAsLong(more.getDeviceMillisHeld());
        deviceMeasured += part.applyAsLong(more.getDeviceMillisMeasured());
        deviceUsed += part.applyAsLong(more.getDeviceMillisUsed());
        cpuHeld += part.applyAsLong(more.getCpuMillisHeld());
        cpuUsed += part.applyAsLong(more.getCpuMillisUsed());
        memoryHeld += part.applyAsLong(more.getMemoryGibMillisHeld());
        energy += part.applyAsLong(more.getEnergyJoules());
        cpuEnergy += part.applyAsLong(more.getCpuEnergyJoules());
        return this;
    }

    public UsageAmounts message() {
        return UsageAmounts.newBuilder()
                .setDeviceMillisHeld(deviceHeld)
                .setDeviceMillisMeasured(deviceMeasured)
                .setDeviceMillisUsed(deviceUsed)
                .setCpuMillisHeld(cpuHeld)
                .setCpuMillisUsed(cpuUsed)
                .setMemoryGibMillisHeld(memoryHeld)
                .setEnergyJoules(energy)
                .setCpuEnergyJoules(cpuEnergy)
                .build();
    }
}
