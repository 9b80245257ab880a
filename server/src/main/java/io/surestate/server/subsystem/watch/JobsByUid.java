package io.surestate.server.subsystem.watch;

import io.surestate.api.v1.Job;
import io.surestate.statemachine.StateView;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds a live or finished job. Thread-safe; may read the store. */
final class JobsByUid {
    private final Supplier<StateView> newest;

    JobsByUid(Supplier<StateView> newest) {
        this.newest = newest;
    }

    Optional<Job> of(String jobUid) {
        StateView view = newest.get();
        return view.state()
                .job(jobUid)
                .map(entry -> entry.job())
                .or(() -> view.history().job(jobUid));
    }
}
