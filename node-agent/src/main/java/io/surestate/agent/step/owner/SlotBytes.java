package io.surestate.agent.step.owner;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.SlotRange;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;

/** Assigns bytes of the file of slots to steps. The owner only counts CPUs, but each needs a byte of its own there. Not thread-safe. */
final class SlotBytes {
    private final RangeSet<Long> taken = TreeRangeSet.create();
    private long ranges;

    /** Returns the bytes of these devices, and the first ones for so many CPUs that neither a step nor an older srun holds on each node. */
    List<SlotRange> find(List<NodeSlots> nodes, IntFunction<List<SlotRange>> heldCpus) {
        RangeSet<Long> found = TreeRangeSet.create();
        for (NodeSlots slots : nodes) {
            slots.devices().forEach(device -> found.add(interval(SlotRange.ofDevices(slots.node(), device, 1))));
            RangeSet<Long> free =
                    TreeRangeSet.create(taken.complement().subRangeSet(interval(SlotRange.ofNode(slots.node()))));
            heldCpus.apply(slots.node()).forEach(held -> free.remove(interval(held)));
            Iterator<Range<Long>> gaps = free.asRanges().iterator();
            long missing = slots.cpus();
            while (missing > 0) {
                SlotRange gap = bytes(gaps.next());
                found.add(interval(new SlotRange(gap.start(), Math.min(missing, gap.size()))));
                missing -= gap.size();
            }
        }
        return found.asRanges().stream().map(SlotBytes::bytes).toList();
    }

    void take(List<SlotRange> ofStep) {
        ofStep.forEach(range -> taken.add(interval(range)));
        ranges += ofStep.size();
    }

    void release(List<SlotRange> ofStep) {
        ofStep.forEach(range -> taken.remove(interval(range)));
        ranges -= ofStep.size();
    }

    /** Counts the ranges that steps hold. */
    long ranges() {
        return ranges;
    }

    private static Range<Long> interval(SlotRange range) {
        return Range.closedOpen(range.start(), range.start() + range.size());
    }

    private static SlotRange bytes(Range<Long> interval) {
        return new SlotRange(interval.lowerEndpoint(), interval.upperEndpoint() - interval.lowerEndpoint());
    }
}
