package io.surestate.server.provider;

import io.surestate.daemon.DurationText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Request;

/**
 * Machines that are switched one by one, several at a time. One that does not answer holds up no other.
 *
 * @param timeLimit of a call for all its machines together
 */
record PowerProvider(PowerSwitch power, ExecutorService threads, Duration timeLimit) implements PoolProvider {
    private interface Question {
        boolean ask(String node) throws IOException;
    }

    /** @param failures one line for each machine that gave no answer */
    private record Answers(Set<String> yes, List<String> failures) {
        void requireAll() throws IOException {
            if (!failures.isEmpty()) {
                throw new IOException(
                        failures.get(0) + (failures.size() > 1 ? " (and " + (failures.size() - 1) + " more)" : ""));
            }
        }
    }

    @Override
    public Set<String> list(String pool, List<String> nodes) throws IOException {
        return ask(nodes, node -> !power.isOff(node)).yes();
    }

    @Override
    public NoCapacity add(Request request) throws IOException {
        ask(request.nodes(), node -> {
                    if (power.isOff(node)) {
                        power.on(node);
                    }
                    return true;
                })
                .requireAll();
        return NoCapacity.NONE;
    }

    @Override
    public void remove(Request request) throws IOException {
        ask(request.nodes(), node -> {
                    if (!power.isOff(node)) {
                        power.off(node, request.force());
                    }
                    return true;
                })
                .requireAll();
    }

    @Override
    public Set<String> status(String pool, List<String> nodes) throws IOException {
        return ask(nodes, power::isOff).yes();
    }

    private Answers ask(List<String> nodes, Question question) throws IOException {
        Answers answers = new Answers(new HashSet<>(), new ArrayList<>());
        List<Callable<Boolean>> calls = nodes.stream()
                .<Callable<Boolean>>map(node -> () -> question.ask(node))
                .toList();
        try {
            List<Future<Boolean>> results = threads.invokeAll(calls, timeLimit.toMillis(), TimeUnit.MILLISECONDS);
            for (int at = 0; at < nodes.size(); at++) {
                try {
                    if (results.get(at).get()) {
                        answers.yes().add(nodes.get(at));
                    }
                } catch (CancellationException late) {
                    answers.failures().add(nodes.get(at) + ": no answer within " + DurationText.of(timeLimit));
                } catch (ExecutionException failed) {
                    Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
                    answers.failures().add(nodes.get(at) + ": " + cause.getMessage());
                }
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopping);
        }
        return answers;
    }
}
