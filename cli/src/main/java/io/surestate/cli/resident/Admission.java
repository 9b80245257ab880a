package io.surestate.cli.resident;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Decides which calls run and which wait. An account's first call always runs, so no account waits for another.
 * Not thread-safe.
 */
final class Admission<T> {
    static final int RUNNING_PER_ACCOUNT_MAX = 8;
    /** From this number on, only accounts that have no running call start one. */
    static final int RUNNING_MAX = 32;

    static final int WAITING_PER_ACCOUNT_MAX = 256;

    private final Map<Object, Calls<T>> accounts = new LinkedHashMap<>();
    private int running;

    private static final class Calls<T> {
        private final Queue<T> waiting = new ArrayDeque<>();
        private int running;
    }

    /** Queues a call; false if too many of the account wait already. */
    boolean offer(Object account, T call) {
        Calls<T> calls = accounts.computeIfAbsent(account, first -> new Calls<>());
        return calls.waiting.size() < WAITING_PER_ACCOUNT_MAX && calls.waiting.add(call);
    }

    /** Returns the calls that start now. Each needs one {@link #finish}. */
    List<T> start() {
        List<T> started = new ArrayList<>();
        for (int turn = 0; turn < RUNNING_PER_ACCOUNT_MAX; turn++) {
            for (Calls<T> calls : accounts.values()) {
                if (calls.running == turn && !calls.waiting.isEmpty() && (turn == 0 || running < RUNNING_MAX)) {
                    calls.running++;
                    running++;
                    started.add(calls.waiting.remove());
                }
            }
        }
        return started;
    }

    void finish(Object account) {
        running--;
        accounts.computeIfPresent(
                account, (same, calls) -> --calls.running == 0 && calls.waiting.isEmpty() ? null : calls);
    }

    List<T> waiting() {
        return accounts.values().stream()
                .flatMap(calls -> calls.waiting.stream())
                .toList();
    }
}
