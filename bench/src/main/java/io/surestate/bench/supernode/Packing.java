package io.surestate.bench.supernode;

import io.surestate.bench.supernode.MixJob.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** Follows the jobs of one run, and measures occupancy, splits and waits after the warm-up. Not thread-safe. */
final class Packing {
    private static final double HOUR_MILLIS = 3_600_000;

    /** Lists the results. The first three are percentages, the waits are means in hours, and the loss is in accelerator hours. */
    enum Figure {
        OCCUPANCY("Occupancy", "%.1f%%"),
        OVER_NEEDED("On more racks than needed", "%.1f%%"),
        OVER_POSSIBLE("Split avoidably", "%.1f%%"),
        SINGLE_WAIT("Wait of singles", "%.2f h"),
        GANG_WAIT("Of gangs", "%.2f h"),
        RACK_WAIT("Of rack-sized jobs", "%.2f h"),
        LARGE_WAIT("Of larger jobs", "%.2f h"),
        LOST("Lost to preemption", "%.0f h");

        final String heading;
        final String format;

        Figure(String heading, String format) {
            this.heading = heading;
            this.format = format;
        }
    }

    private final Racks racks;
    private final long fromMillis;
    private final int[] usedByNode;
    private final BitSet down = new BitSet();
    private final List<Entry> measured = new ArrayList<>();
    private long nowMillis;
    private long usedMillis;
    private double lostMillis;
    private int used;
    private int waiting;
    private int gangStarts;
    private int overNeeded;
    private int overPossible;

    Packing(Racks racks, long fromMillis) {
        this.racks = racks;
        this.fromMillis = fromMillis;
        this.usedByNode = new int[racks.nodes().count()];
    }

    void elapse(long millis) {
        nowMillis += millis;
        usedMillis += used * Math.max(0, Math.min(millis, nowMillis - fromMillis));
    }

    /** Counts accelerator time that a preemption has cost. */
    void lose(double millis) {
        lostMillis += nowMillis >= fromMillis ? millis : 0;
    }

    void setDown(int node, boolean isDown) {
        down.set(node, isDown);
    }

    /** Returns the number of accelerators that waiting jobs ask for. */
    int waiting() {
        return waiting;
    }

    Entry submit(MixJob job) {
        Entry entry = new Entry(job);
        entry.enqueue();
        if (nowMillis >= fromMillis) {
            measured.add(entry);
        }
        return entry;
    }

    /** Returns a figure as of now, or NaN if no job counts for it. */
    double get(Figure figure) {
        return switch (figure) {
            case OCCUPANCY -> 100.0 * usedMillis / racks.accelerators() / (nowMillis - fromMillis);
            case OVER_NEEDED -> 100.0 * overNeeded / gangStarts;
            case OVER_POSSIBLE -> 100.0 * overPossible / gangStarts;
            case SINGLE_WAIT -> meanWait(List.of(Kind.SINGLE));
            case GANG_WAIT -> meanWait(Kind.GANGS);
            case RACK_WAIT -> meanWait(List.of(Kind.RACK));
            case LARGE_WAIT -> meanWait(List.of(Kind.LARGE));
            case LOST -> lostMillis / HOUR_MILLIS;
        };
    }

    /** Returns the mean wait of these kinds of jobs in hours. */
    double meanWait(List<Kind> kinds) {
        return measured.stream()
                .filter(entry -> kinds.contains(entry.job.kind()))
                .mapToDouble(entry -> entry.waitedMillis() / HOUR_MILLIS)
                .average()
                .orElse(Double.NaN);
    }

    /** Counts the start of a gang. All empty nodes were possible for it, also those reserved for another job. */
    private void countGang(int[] nodes) {
        int size = racks.model().nodes();
        int[] empty = new int[racks.count()];
        for (int node = 0; node < usedByNode.length; node++) {
            empty[node / size] += usedByNode[node] == 0 && !down.get(node) ? 1 : 0;
        }
        Arrays.sort(empty);
        long racksUsed =
                Arrays.stream(nodes).map(node -> node / size).distinct().count();
        // The gang is split needlessly if one rack fewer would hold it: any empty ones, or the emptiest that there are
        // now.
        long oneFewer = racksUsed - 1;
        int freeInEmptiest = Arrays.stream(empty).skip(empty.length - oneFewer).sum();
        gangStarts++;
        overNeeded += oneFewer * size >= nodes.length ? 1 : 0;
        overPossible += freeInEmptiest >= nodes.length ? 1 : 0;
    }

    /** Follows one job. */
    final class Entry {
        final MixJob job;
        private int[] nodes = {};
        private boolean queued;
        private long queuedAtMillis;
        private long earlierWaitsMillis;

        private Entry(MixJob job) {
            this.job = job;
        }

        void enqueue() {
            queued = true;
            queuedAtMillis = nowMillis;
            waiting += job.accelerators();
        }

        void start(List<String> names) {
            nodes = names.stream().mapToInt(Racks::number).toArray();
            if (nowMillis >= fromMillis && Kind.GANGS.contains(job.kind())) {
                countGang(nodes);
            }
            earlierWaitsMillis = waitedMillis();
            queued = false;
            waiting -= job.accelerators();
            occupy(job.perNode());
        }

        void resize(List<String> names) {
            stop();
            nodes = names.stream().mapToInt(Racks::number).toArray();
            occupy(job.perNode());
        }

        void stop() {
            occupy(-job.perNode());
        }

        private void occupy(int accelerators) {
            for (int node : nodes) {
                usedByNode[node] += accelerators;
                used += accelerators;
            }
        }

        private long waitedMillis() {
            return earlierWaitsMillis + (queued ? nowMillis - queuedAtMillis : 0);
        }
    }
}
