package io.surestate.bench.faults.load;

import io.surestate.api.v1.Node;
import io.surestate.bench.faults.history.Event.Answer;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.load.Requests.Request;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.faults.testbed.Uptime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The writes of one client: it submits and cancels jobs, commits and holds the devices that tasks compete for, and sends
 * old requests again. Runs on one thread.
 */
final class WriteLoop implements Runnable {

    /** Far younger than the ten minutes for which servers keep an outcome. */
    private static final int REPEATABLE_MAX = 100;

    private final String name;
    private final Session session;
    private final Tasks tasks;
    private final Function<String, Node> nodes;
    private final Random random;
    private final long pauseMillis;
    private final BooleanSupplier stopping;
    private final List<Request> repeatable = new ArrayList<>();

    WriteLoop(
            String name,
            Session session,
            Tasks tasks,
            Function<String, Node> nodes,
            Random random,
            long pauseMillis,
            BooleanSupplier stopping) {
        this.name = name;
        this.session = session;
        this.tasks = tasks;
        this.nodes = nodes;
        this.random = random;
        this.pauseMillis = pauseMillis;
        this.stopping = stopping;
    }

    @Override
    public void run() {
        for (int number = 1; !stopping.getAsBoolean(); number++) {
            String subject = name + "-" + number;
            Node node = nodes.apply(Testbed.NODES.get(random.nextInt(Testbed.NODES.size())));
            int ordinal = random.nextInt(Testbed.DEVICES_PER_NODE);
            switch (random.nextInt(12)) {
                case 0 -> create(Requests.submit(Operation.RUN, tasks.shortJob(subject)));
                case 1, 2, 3 -> submitAndCancel(subject);
                case 4, 5, 6, 7 -> commit(Requests.commit(subject, node, ordinal));
                default -> hold(subject, node, ordinal);
            }
            if (number % 4 == 0) {
                session.repeat(repeatable.get(random.nextInt(repeatable.size())));
            }
        }
    }

    private void submitAndCancel(String job) {
        if (create(Requests.submit(Operation.SUBMIT, Tasks.unplacedJob(job))).accepted()) {
            write(Requests.cancel(job));
        }
    }

    private void commit(Request commit) {
        Answer granted = create(commit);
        if (granted.accepted()) {
            write(Requests.release(commit, granted.id()));
        }
    }

    private void hold(String subject, Node node, int ordinal) {
        AtomicReference<String> holdId = new AtomicReference<>("");
        Request hold = Requests.hold(subject, node, ordinal, holdId::set);
        Answer held = create(hold);
        int choice = random.nextInt(4);
        // Every fourth hold is left to expire.
        if (!held.accepted() || choice == 0) {
            return;
        }
        String id = String.valueOf(holdId.get());
        if (choice == 1) {
            write(Requests.releaseHold(hold, id, held.id()));
        } else if (write(Requests.confirm(hold, id, held.id())).accepted()) {
            write(Requests.release(hold, held.id()));
        }
    }

    private Answer create(Request request) {
        if (repeatable.size() == REPEATABLE_MAX) {
            repeatable.remove(0);
        }
        repeatable.add(request);
        return write(request);
    }

    private Answer write(Request request) {
        Answer answer = session.write(request);
        Uptime.sleep(pauseMillis);
        return answer;
    }
}
