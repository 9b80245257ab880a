package io.surestate.agent;

import io.surestate.agent.device.DeviceSource;
import io.surestate.agent.device.DeviceWatch;
import io.surestate.api.limits.AgentLimits;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the device sources of a real node. */
final class DevicePolling {
    private static final Logger LOG = LoggerFactory.getLogger(DevicePolling.class);
    private static final long INITIAL_DISCOVERY_MILLIS_MAX = 3_000;

    private DevicePolling() {}

    /**
     * Polls all device sources periodically. Waits for the first results, but not for a hung tool: running tasks need
     * their lease renewed, and later results trigger a new registration.
     */
    static void start(DeviceWatch devices, List<DeviceSource> sources, AgentThreads threads) {
        CountDownLatch polled = new CountDownLatch(sources.size());
        for (DeviceSource source : sources) {
            var unused = threads.devices()
                    .scheduleWithFixedDelay(
                            () -> {
                                refreshAgain(devices, source);
                                polled.countDown();
                            },
                            0,
                            AgentLimits.DEVICE_LOOK_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
        try {
            if (!polled.await(INITIAL_DISCOVERY_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                LOG.warn("Initial device discovery timed out after {} ms", INITIAL_DISCOVERY_MILLIS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void refreshAgain(DeviceWatch devices, DeviceSource source) {
        try {
            devices.refresh(source);
        } catch (RuntimeException e) {
            LOG.warn("Device discovery failed: source={}", source.name(), e);
        }
    }
}
