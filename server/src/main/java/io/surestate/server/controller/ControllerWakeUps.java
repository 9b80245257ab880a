package io.surestate.server.controller;

import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;

/** Decides whether applied entries wake the controllers. They see all other changes at their next periodic poll. Pure. */
public final class ControllerWakeUps {
    private ControllerWakeUps() {}

    /** Takes the state after the entries. */
    public static boolean isNeeded(List<AppliedEntry> entries, ClusterState state) {
        boolean jobsWait = !state.pending().isEmpty() || !state.growing().isEmpty();
        for (AppliedEntry entry : entries) {
            for (Change change : entry.changes()) {
                if (isUrgent(change, jobsWait)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A named allocation starts no task. The metadata changes with almost every entry, since it holds the time. */
    private static boolean isUrgent(Change change, boolean jobsWait) {
        if (change instanceof Change.AllocationPut put) {
            return put.allocation().hasTask();
        }
        if (change instanceof Change.AllocationRemoved removed) {
            return removed.allocation().hasTask() || jobsWait;
        }
        return !(change instanceof Change.MetaPut
                || change instanceof Change.OutcomePut
                || change instanceof Change.OutcomeRemoved);
    }
}
