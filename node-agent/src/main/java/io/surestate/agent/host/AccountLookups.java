package io.surestate.agent.host;

import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Asks the name service about the accounts of tasks, so that a slow answer delays only the tasks of that account. Tasks that have
 * the same question share the lookup that is under way. Thread-safe.
 *
 * @param <T> is the answer
 */
public final class AccountLookups<T> {
    /** A lookup may block. Of its task, it may read only what decides the account, and whether there is an image. */
    public interface Lookup<T> {
        T of(DesiredTask task) throws IOException;
    }

    private final Lookup<T> lookup;
    private final Executor threads;
    private final Map<Object, CompletableFuture<T>> running = new ConcurrentHashMap<>();

    /** Takes an executor that has a thread for each lookup. There are never more lookups than tasks that wait for one. */
    public AccountLookups(Lookup<T> lookup, Executor threads) {
        this.lookup = lookup;
        this.threads = threads;
    }

    /** Returns at once. The result fails with the exception of the lookup. */
    public CompletableFuture<T> of(DesiredTask task) {
        Object question = List.of(
                task.getPrincipal(),
                task.getTenant(),
                task.getLogin(),
                task.hasRequiredMembers(),
                task.getRequiredMembers(),
                task.getGroup().getUser(),
                SubmitterIds.of(task.getGroup()),
                task.getGroup().getImage().isEmpty());
        CompletableFuture<T> answer = new CompletableFuture<>();
        CompletableFuture<T> earlier = running.putIfAbsent(question, answer);
        if (earlier != null) {
            return earlier;
        }
        threads.execute(() -> {
            try {
                T found = lookup.of(task);
                running.remove(question);
                answer.complete(found);
            } catch (IOException | RuntimeException failed) {
                running.remove(question);
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }
}
