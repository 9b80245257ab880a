package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.v1.DiagnosisOrder;
import io.surestate.api.v1.QuietTask;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The tasks that agents report as making no progress, and the orders to diagnose them. Soft state that a new leader starts
 * without. Leader loop only.
 */
public final class QuietTasks {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A longer gap between heartbeats is a silence of the node, with which its tasks' clocks restart. */
    private static final int GAP_HEARTBEATS = 3;

    private final LongSupplier monotonicNanos;
    private final Map<String, Contact> contacts = new HashMap<>();

    /** The nodes that report any task. */
    private final Set<String> reporting = new HashSet<>();

    /** The unbroken series of heartbeats of one node. */
    private static final class Contact {
        private long sinceNanos;
        private long lastNanos;
        private long gapNanos;
        private Map<String, QuietTask> tasks = Map.of();
        private final Map<String, DiagnosisOrder> orders = new HashMap<>(0);
    }

    public QuietTasks(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** Takes the list of every heartbeat, also an empty one. */
    public void recordReport(String node, List<QuietTask> reported, long heartbeatMillis) {
        long now = monotonicNanos.getAsLong();
        Contact contact = contacts.get(node);
        if (contact == null || now - contact.lastNanos > contact.gapNanos) {
            contact = new Contact();
            contact.sinceNanos = now;
            contacts.put(node, contact);
        }
        contact.lastNanos = now;
        contact.gapNanos = GAP_HEARTBEATS * heartbeatMillis * NANOS_PER_MILLI;
        if (reported.isEmpty()) {
            contact.tasks = Map.of();
            contact.orders.clear();
            reporting.remove(node);
            return;
        }
        Map<String, QuietTask> tasks = new HashMap<>();
        reported.forEach(task -> tasks.put(task.getAllocationId(), task));
        contact.tasks = tasks;
        contact.orders
                .values()
                .removeIf(order -> !tasks.containsKey(order.getAllocationId())
                        || tasks.get(order.getAllocationId()).getDiagnosisId() == order.getId());
        reporting.add(node);
    }

    /** A task's report, with no more quiet time than this leader has been hearing its node; empty = not quiet, or unknown. */
    public Optional<QuietTask> of(String node, String allocationId) {
        Contact contact = contacts.get(node);
        if (contact == null || monotonicNanos.getAsLong() - contact.lastNanos > contact.gapNanos) {
            return Optional.empty();
        }
        long heardMillis = (contact.lastNanos - contact.sinceNanos) / NANOS_PER_MILLI;
        return Optional.ofNullable(contact.tasks.get(allocationId))
                .map(task -> task.getQuietMillis() <= heardMillis
                        ? task
                        : task.toBuilder().setQuietMillis(heardMillis).build());
    }

    /** Calls this with the node and allocation id of each reported task. */
    public void forEach(BiConsumer<String, String> action) {
        reporting.forEach(node ->
                Objects.requireNonNull(contacts.get(node)).tasks.keySet().forEach(id -> action.accept(node, id)));
    }

    /** Has a reported task diagnosed. */
    public void order(String node, DiagnosisOrder order) {
        Optional.ofNullable(contacts.get(node))
                .ifPresent(contact -> contact.orders.put(order.getAllocationId(), order));
    }

    /** The orders that a node has not answered. */
    public Collection<DiagnosisOrder> orders(String node) {
        Contact contact = contacts.get(node);
        return contact == null ? List.of() : contact.orders.values();
    }

    void forget() {
        contacts.clear();
        reporting.clear();
    }

    void forget(String node) {
        contacts.remove(node);
        reporting.remove(node);
    }
}
