package io.surestate.agent.stage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.api.v1.TaskReport;

/** How far a stage is with a task that has ended. */
public sealed interface Release {
    static Release done(KnownTask ended) {
        return new Done(ended.report());
    }

    /** Nothing is held any more. The stage may have amended the final report. */
    record Done(TaskReport report) implements Release {}

    /** The final report waits for something, such as {@code the epilog}. */
    record Waiting(String what) implements Release {}
}
