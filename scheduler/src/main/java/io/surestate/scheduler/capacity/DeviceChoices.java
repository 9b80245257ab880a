package io.surestate.scheduler.capacity;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Enumerates the distinct ways to give a shape its devices on one node. Devices of the same class and free share look
 * alike to every policy, so only the first of them counts. A request for several devices takes consecutive ones in the
 * order of free shares, starting once at each distinct share. Whole devices therefore give one choice, and shared ones
 * give few. An instance is reused between calls. Not thread-safe.
 */
public final class DeviceChoices {
    /** The search finds the tightest choices first, and stops after this many. */
    private static final int CHOICES_MAX = 64;

    private final List<DeviceChoice> choices = new ArrayList<>();
    private DeviceChoice partial = new DeviceChoice();
    private int count;

    /**
     * Finds the choices and returns their number. That is 0 if the devices do not suffice. A shape without devices gets
     * an empty choice.
     */
    public int find(Shape shape, NodeRow node) {
        count = 0;
        if (shape.others().numaAligned()) {
            node.numaNodes()
                    .filter(numaNode -> node.coresFitIn(shape, numaNode))
                    .forEach(numaNode -> findIn(numaNode, shape, node));
        } else {
            findIn(DeviceChoice.ANYWHERE, shape, node);
        }
        for (int i = 0; i < count; i++) {
            choices.get(i).alternatives(count);
        }
        return count;
    }

    private void findIn(int numaNode, Shape shape, NodeRow node) {
        partial.clear();
        partial.numaNode(numaNode);
        partial.clique(Optional.empty());
        if (shape.deviceMilli() > node.devicesFreeMilli() || shape.deviceCount() > node.deviceCount()) {
            return;
        }
        if (shape.deviceCount() < 2 || shape.others().deviceLinkBits() == 0) {
            extend(shape.devices(), 0, node.devices());
            return;
        }
        for (BitSet clique : node.links().cliques(shape.others().deviceLinkBits())) {
            partial.clique(Optional.of(clique));
            extend(shape.devices(), 0, node.devices());
        }
    }

    public DeviceChoice get(int index) {
        return choices.get(index);
    }

    private void extend(List<DeviceRequirement> requests, int index, Devices devices) {
        if (requests.isEmpty()) {
            next().copyFrom(partial);
            return;
        }
        DeviceRequirement request = requests.get(index);
        int usable = usable(request, devices);
        int previousClass = -1;
        int previousFree = -1;
        for (int rank = 0; usable >= request.count() && rank < devices.count() && count < CHOICES_MAX; rank++) {
            int position = devices.ordered(rank);
            if (!usable(request, devices, position)) {
                continue;
            }
            if (devices.classOf(position) != previousClass || devices.free(position) != previousFree) {
                previousClass = devices.classOf(position);
                previousFree = devices.free(position);
                addFrom(requests, index, devices, rank);
            }
            usable--;
        }
    }

    /** Serves the request from the usable devices at that rank and above, then recurses to the next request. */
    private void addFrom(List<DeviceRequirement> requests, int index, Devices devices, int rank) {
        boolean last = index == requests.size() - 1;
        DeviceChoice target = last ? next() : new DeviceChoice();
        target.copyFrom(partial);
        DeviceRequirement request = requests.get(index);
        int wanted = request.count();
        for (int at = rank; wanted > 0; at++) {
            int position = devices.ordered(at);
            if (usable(request, devices, position)) {
                target.add(position, request.milli());
                wanted--;
            }
        }
        if (!last) {
            DeviceChoice outer = partial;
            partial = target;
            extend(requests, index + 1, devices);
            partial = outer;
        }
    }

    private int usable(DeviceRequirement request, Devices devices) {
        int usable = 0;
        for (int position = 0; position < devices.count(); position++) {
            usable += usable(request, devices, position) ? 1 : 0;
        }
        return usable;
    }

    private boolean usable(DeviceRequirement request, Devices devices, int position) {
        return devices.free(position) >= request.milli()
                && !partial.contains(position)
                && partial.allows(position, devices.numaNode(position))
                && request.accepts(devices.classes().get(devices.classOf(position)));
    }

    private DeviceChoice next() {
        if (count == choices.size()) {
            choices.add(new DeviceChoice());
        }
        return choices.get(count++);
    }
}
