package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;

/**
 * Checks the capacity for device requests that compete for the same devices, such as 5 and 4 on a node of 8. It checks
 * every subset of the requests, or only the full set if there are many. Pure.
 */
record SharedDevices(NodeRow row, List<DeviceRequirement> lines) {
    private static final int LINES_MAX = 6;

    /** Returns an upper bound on the tasks whose device requests all fit. */
    long tasksThatFit() {
        return -most((needed, free) -> -(free / needed));
    }

    /** Returns how many devices are missing for so many tasks. */
    long missing(long tasks) {
        return Math.max(0, most((needed, free) -> Math.ceilDiv(tasks * needed - free, DeviceRequirement.WHOLE_MILLI)));
    }

    /**
     * Returns the maximum of a figure over the subsets of the requests.
     *
     * @param figure takes what a subset needs for one task, and what is free of the devices that serve it, in
     *     thousandths
     */
    private long most(LongBinaryOperator figure) {
        int all = (1 << Math.min(lines.size(), 30)) - 1;
        IntStream choices = lines.size() <= LINES_MAX ? IntStream.rangeClosed(1, all) : IntStream.of(all);
        return choices.mapToLong(chosen -> figure.applyAsLong(needed(chosen), free(chosen)))
                .max()
                .orElse(Long.MIN_VALUE / 2);
    }

    private boolean chosen(int choice, int line) {
        return line >= 30 || (choice & 1 << line) != 0;
    }

    private long needed(int choice) {
        return IntStream.range(0, lines.size())
                .filter(line -> chosen(choice, line))
                .mapToLong(line -> lines.get(line).totalMilli())
                .sum();
    }

    private long free(int choice) {
        List<DeviceRequirement> requests = IntStream.range(0, lines.size())
                .filter(line -> chosen(choice, line))
                .mapToObj(lines::get)
                .toList();
        int milli = requests.get(0).milli();
        // Remainders are useful only to requests for other share sizes.
        int piece = requests.stream().allMatch(request -> request.milli() == milli) ? milli : 1;
        long free = 0;
        for (int position = 0; position < row.deviceCount(); position++) {
            int at = position;
            if (requests.stream().anyMatch(request -> request.accepts(row.deviceClass(at)))) {
                free += row.deviceFreeMilli(position) - row.deviceFreeMilli(position) % piece;
            }
        }
        return free;
    }
}
