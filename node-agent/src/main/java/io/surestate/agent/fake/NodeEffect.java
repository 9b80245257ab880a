package io.surestate.agent.fake;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceShare;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What simulated tasks do to the telemetry of their node.
 *
 * @param celsius is the temperature to which they heat it
 * @param networkPercent is the share of its adapter that they use
 * @param devices has the ordinals of the devices that they keep busy
 */
public record NodeEffect(int celsius, int networkPercent, Set<Integer> devices) {
    public static final NodeEffect NONE = new NodeEffect(0, 0, Set.of());

    private static final int CELSIUS_MAX = 150;
    private static final int PERCENT_MAX = 100;

    /** Reads {@code FAKE_TEMPERATURE} and {@code FAKE_NETWORK_USE} from the task's environment. */
    static NodeEffect of(DesiredTask task) {
        return new NodeEffect(
                (int) Math.min(CELSIUS_MAX, TaskScript.number(task, "FAKE_TEMPERATURE", 0)),
                (int) Math.min(PERCENT_MAX, TaskScript.number(task, "FAKE_NETWORK_USE", 0)),
                task.getAllocation().getClaim().getDevicesList().stream()
                        .map(DeviceShare::getOrdinal)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    NodeEffect plus(NodeEffect other) {
        return new NodeEffect(
                Math.max(celsius, other.celsius),
                Math.min(PERCENT_MAX, networkPercent + other.networkPercent),
                Stream.concat(devices.stream(), other.devices.stream()).collect(Collectors.toUnmodifiableSet()));
    }
}
