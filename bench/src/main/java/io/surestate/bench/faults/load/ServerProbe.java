package io.surestate.bench.faults.load;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.surestate.api.limits.WatchLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Read;
import io.surestate.bench.faults.history.Event.WatchProgress;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.faults.testbed.Uptime;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reads from and watches one server, also while it is cut off, and records how new its answers claim to be. */
record ServerProbe(String server, Supplier<Channel> channel, Consumer<Event> history, BooleanSupplier stopping) {
    private static final long PAUSE_MILLIS = 500;
    private static final Duration READ_MAX = Duration.ofSeconds(10);
    /** The longer a watch lasts, the less is known about when its messages were sent. */
    private static final Duration WATCH_MAX = Duration.ofSeconds(20);

    /** Makes linearizable reads until the campaign stops. Every third read asks for the given revision instead. */
    void read(LongSupplier knownRevision) {
        for (int number = 0; !stopping.getAsBoolean(); number++) {
            String node = Testbed.NODES.get(number % Testbed.NODES.size());
            ListAllocationsRequest.Builder request = ListAllocationsRequest.newBuilder();
            request.getFilterBuilder().setNode(node);
            if (number % 3 == 0) {
                request.getReadBuilder().setMinRevision(knownRevision.getAsLong());
            }
            long sent = Uptime.millis();
            try {
                ListAllocationsResponse reply = LedgerGrpc.newBlockingStub(channel.get())
                        .withDeadlineAfter(READ_MAX)
                        .listAllocations(request.build());
                history.accept(new Read(
                        server,
                        sent,
                        Uptime.millis(),
                        request.getRead().getMinRevision(),
                        reply.getRevision(),
                        node,
                        reply.getAllocationsList().stream()
                                .map(Allocation::getId)
                                .toList()));
            } catch (StatusRuntimeException refused) {
                // A refusal claims nothing.
            }
            Uptime.sleep(PAUSE_MILLIS);
        }
    }

    /**
     * Watches a node that does not exist, and so gets only progress marks. A fault can delay their arrival, so the earliest
     * time of each is derived from the intervals that a server keeps between them.
     */
    void watch() {
        WatchRequest.Builder request = WatchRequest.newBuilder()
                .setFilter(WatchFilter.newBuilder().setNodes(true).setNode("none"));
        while (!stopping.getAsBoolean()) {
            long sentAfter = Uptime.millis();
            try {
                Iterator<WatchResponse> marks = WatchGrpc.newBlockingStub(channel.get())
                        .withDeadlineAfter(WATCH_MAX)
                        .watchChanges(request.build());
                request.setFromRevision(marks.next().getRevision());
                while (!stopping.getAsBoolean() && marks.hasNext()) {
                    long revision = marks.next().getRevision();
                    sentAfter += revision > request.getFromRevision()
                            ? WatchLimits.WATCH_PROGRESS_MILLIS
                            : WatchLimits.WATCH_MARK_MILLIS;
                    history.accept(new WatchProgress(server, sentAfter, revision));
                    request.setFromRevision(revision);
                }
            } catch (StatusRuntimeException ended) {
                if (ended.getStatus().getCode() == Status.Code.OUT_OF_RANGE) {
                    request.clearFromRevision();
                }
                Uptime.sleep(PAUSE_MILLIS);
            }
        }
    }
}
