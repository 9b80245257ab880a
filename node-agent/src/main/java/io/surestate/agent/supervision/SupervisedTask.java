package io.surestate.agent.supervision;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.launch.TaskDirectory;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the agent thread apart from a {@link ProcessTask}. That thread leaves orders here and reads the last result, while a worker
 * carries the orders out, one at a time and in sequence. So nothing that a task's processes do can delay a heartbeat. Thread-safe.
 */
final class SupervisedTask {
    private static final Logger LOG = LoggerFactory.getLogger(SupervisedTask.class);

    /** Is something to do to the task. */
    interface Order {
        void carryOut(ProcessTask task) throws IOException;
    }

    private final ProcessTask task;
    private final Executor workers;
    private final Map<String, Order> orders = new LinkedHashMap<>();
    private boolean working;
    private volatile KnownTask known;
    private volatile String obstacle = "";

    SupervisedTask(ProcessTask task, Executor workers) {
        this.task = task;
        this.workers = workers;
        this.known = task.known();
    }

    KnownTask known() {
        return known;
    }

    /** See {@link ProcessTask#obstacle}. */
    String obstacle() {
        return obstacle;
    }

    TaskDirectory directory() {
        return task.directory();
    }

    /** Returns at once. The agent repeats its orders, so this one replaces one of the same kind that still waits. */
    void submit(String kind, Order order) {
        synchronized (this) {
            if (known.ended()) {
                return;
            }
            orders.put(kind, order);
            if (working) {
                return;
            }
            working = true;
        }
        workers.execute(() -> work());
    }

    /** Carries out the orders that wait now. Later ones queue up behind the other tasks. */
    private void work() {
        for (Order order : take()) {
            try {
                order.carryOut(task);
            } catch (IOException e) {
                LOG.warn("I/O error for allocation {}: {}", known.allocationId(), e.toString());
            } catch (RuntimeException e) {
                LOG.error("Supervision of allocation {} failed", known.allocationId(), e);
            }
        }
        obstacle = task.obstacle();
        known = task.known();
        if (continues()) {
            workers.execute(() -> work());
        }
    }

    private synchronized List<Order> take() {
        List<Order> taken = List.copyOf(orders.values());
        orders.clear();
        return taken;
    }

    private synchronized boolean continues() {
        working = !orders.isEmpty() && !known.ended();
        return working;
    }
}
