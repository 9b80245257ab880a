package io.surestate.server.subsystem.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashMap;
import java.util.Map;

/** Resolves and caches the job names of allocations, live or finished. Not thread-safe. */
final class JobNames {
    private final StateView view;
    private final Map<String, String> byUid = new HashMap<>();

    JobNames(StateView view) {
        this.view = view;
    }

    /** Empty = no task holds it, or its job is unknown. */
    String of(Allocation allocation) {
        return allocation.hasTask() ? byUid.computeIfAbsent(allocation.getTask().getJobUid(), this::find) : "";
    }

    private String find(String uid) {
        return view.state()
                .job(uid)
                .map(JobEntry::job)
                .or(() -> view.history().job(uid))
                .map(Job::getName)
                .orElse("");
    }
}
