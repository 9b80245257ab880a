package io.surestate.bench.faults.load;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchRequest;
import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.WatchCompacted;
import io.surestate.bench.faults.history.Event.Watched;
import io.surestate.client.ClusterClient;
import io.surestate.client.ResumingWatch;
import io.surestate.client.SurestateException;
import io.surestate.client.WatchBatch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Watches everything, and records each revision. Runs on one thread; {@link #revision} is thread-safe. */
final class WatchLoop implements Runnable {
    private final String name;
    private final ClusterClient client;
    private final Consumer<Event> history;
    private final Consumer<Node> nodes;
    private volatile long revision;

    /** {@code nodes} gets each node that changes. */
    WatchLoop(String name, ClusterClient client, long after, Consumer<Event> history, Consumer<Node> nodes) {
        this.name = name;
        this.client = client;
        this.revision = after;
        this.history = history;
        this.nodes = nodes;
    }

    /** How far it has come. */
    long revision() {
        return revision;
    }

    @Override
    public void run() {
        while (!Thread.currentThread().isInterrupted()) {
            WatchRequest request =
                    WatchRequest.newBuilder().setFromRevision(revision).build();
            try (ResumingWatch watch = new ResumingWatch(client, request, Duration.ofHours(1))) {
                Stream.generate(watch::next)
                        .takeWhile(Optional::isPresent)
                        .flatMap(Optional::stream)
                        .forEach(this::take);
            } catch (SurestateException refused) {
                if (refused.code() != ErrorCode.ERROR_CODE_COMPACTED) {
                    throw refused;
                }
                long oldest = refused.detail().getOldestRevision();
                history.accept(new WatchCompacted(name, revision, oldest));
                revision = oldest;
            }
        }
    }

    private void take(WatchBatch batch) {
        CRC32C checksum = new CRC32C();
        Map<String, AllocationChange> allocations = new LinkedHashMap<>();
        Set<String> jobs = new LinkedHashSet<>();
        for (WatchEvent event : batch.events()) {
            checksum.update(event.toByteArray());
            switch (event.getChangeCase()) {
                case ALLOCATION, ALLOCATION_RELEASED -> {
                    Allocation changed = event.hasAllocation() ? event.getAllocation() : event.getAllocationReleased();
                    allocations.put(changed.getId(), StoredState.change(batch.revision(), changed));
                }
                case JOB -> jobs.add(event.getJob().getUid());
                case JOB_REMOVED -> jobs.add(event.getJobRemoved());
                case NODE -> nodes.accept(event.getNode());
                default -> {}
            }
        }
        if (!batch.events().isEmpty()) {
            history.accept(new Watched(
                    name, batch.revision(), checksum.getValue(), List.copyOf(allocations.values()), List.copyOf(jobs)));
        }
        revision = batch.revision();
    }
}
