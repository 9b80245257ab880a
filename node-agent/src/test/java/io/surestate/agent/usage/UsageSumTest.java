package io.surestate.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.TaskUsage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsageSumTest {
    private static final int UNKNOWN = -1;

    private final UsageSum sum = new UsageSum(TaskUsage.getDefaultInstance());

    /** The idle time after one more second in which two devices were used so much. */
    private long idleAfter(int first, int second) {
        sum.addDevices(1_000, List.of(share(0), share(1)), List.of(reading(0, first), reading(1, second)));
        return sum.live("a").getIdleMillis();
    }

    private static DeviceShare share(int ordinal) {
        return DeviceShare.newBuilder().setOrdinal(ordinal).setMilli(1_000).build();
    }

    private static DeviceTelemetry reading(int ordinal, int use) {
        return DeviceTelemetry.newBuilder()
                .setOrdinal(ordinal)
                .setUseMilli(Math.max(0, use))
                .setUseUnknown(use == UNKNOWN)
                .build();
    }

    @ParameterizedTest
    @ValueSource(ints = {UNKNOWN, AgentLimits.IDLE_BELOW_MILLI})
    void oneBusyOrUnknownDeviceRestartsTheIdleTime(int use) {
        assertThat(List.of(
                        idleAfter(0, 0),
                        idleAfter(0, 10),
                        idleAfter(0, 0),
                        idleAfter(0, use),
                        idleAfter(0, 0),
                        idleAfter(0, 0)))
                .containsExactly(0L, 1_000L, 2_000L, 0L, 0L, 1_000L);
    }

    @Test
    void liveCpuIsOfTheLastInterval() {
        sum.addProcesses(5_000, 60_000, 1);
        sum.addProcesses(5_000, 70_000, 1);

        assertThat(sum.live("a").getCpuMillicores()).isEqualTo(2_000);
    }
}
