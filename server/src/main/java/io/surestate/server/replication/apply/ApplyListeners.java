package io.surestate.server.replication.apply;

import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import java.util.List;

/**
 * A listener for applied changes: the watch feed, agent sessions, metrics. Called on the apply thread after the view is
 * published, so the change is already readable.
 */
public interface ApplyListeners {
    void applied(List<AppliedEntry> entries);

    /** The state was opened anew; what came before must not be continued. */
    void restored(StateView view);

    static ApplyListeners of(ApplyListeners... all) {
        return of(List.of(all));
    }

    /** Also reaches those that are added to the list later. */
    static ApplyListeners of(List<ApplyListeners> each) {
        return new ApplyListeners() {
            @Override
            public void applied(List<AppliedEntry> entries) {
                each.forEach(listener -> listener.applied(entries));
            }

            @Override
            public void restored(StateView view) {
                each.forEach(listener -> listener.restored(view));
            }
        };
    }
}
