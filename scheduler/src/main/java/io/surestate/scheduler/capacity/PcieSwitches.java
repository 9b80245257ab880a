package io.surestate.scheduler.capacity;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Records which devices and NICs of a node share a PCIe switch, so that their traffic bypasses the CPU. Immutable.
 *
 * <p>The arrays map the positions of devices and NICs to their switch, or to {@link #NONE} if it is unknown.
 */
final class PcieSwitches {
    static final int NONE = -1;

    private final int[] ofDevices;
    private final int[] ofNamed;

    /** The arrays are not copied. */
    PcieSwitches(int[] ofDevices, int[] ofNamed) {
        this.ofDevices = ofDevices;
        this.ofNamed = ofNamed;
    }

    boolean known() {
        return ofNamed.length > 0;
    }

    /**
     * Returns the candidates on the best-fitting switch that also has a sufficient NIC, or all candidates if there is
     * no such switch.
     *
     * @param suffices whether a NIC, by its position among the consumables, has what is asked for
     */
    int[] together(int[] candidates, int wanted, IntPredicate suffices) {
        int[] best = candidates;
        boolean found = false;
        for (int resource = 0; resource < ofNamed.length; resource++) {
            int chosenSwitch = ofNamed[resource];
            if (chosenSwitch != NONE && suffices.test(resource)) {
                int[] there = Arrays.stream(candidates)
                        .filter(device -> ofDevices[device] == chosenSwitch)
                        .toArray();
                if (there.length >= wanted && (!found || there.length < best.length)) {
                    best = there;
                    found = true;
                }
            }
        }
        return best;
    }

    /** Returns whether a NIC shares a switch with one of these devices. */
    boolean near(int resource, int[] devices) {
        return ofNamed[resource] != NONE
                && Arrays.stream(devices).anyMatch(device -> ofDevices[device] == ofNamed[resource]);
    }
}
