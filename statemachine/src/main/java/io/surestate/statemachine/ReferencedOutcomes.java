package io.surestate.statemachine;

import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.OutcomeReference;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Completes the answers of one entry. {@link Core} answers a repeated or sealed request from the live state, which has
 * only a reference to a large outcome.
 *
 * @param earlier finds the whole outcome of a request that an earlier entry decided
 */
record ReferencedOutcomes(
        CommittedEntry entry, Core.EntryDecision decision, Function<RequestKey, RequestOutcome> earlier) {
    /** Returns the outcome of each command, without references. */
    List<Outcome> resolved() {
        List<Outcome> outcomes = new ArrayList<>(decision.outcomes());
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome outcome = outcomes.get(i);
            RequestOutcome sealed = outcome.getRequest();
            if (outcome.hasReference()) {
                RequestKey key = entry.entry().orElseThrow().getCommands(i).getRequest();
                outcomes.set(i, find(key, outcome.getReference()).getOutcome());
            } else if (sealed.getOutcome().hasReference()) {
                outcomes.set(
                        i,
                        Outcomes.request(
                                find(sealed.getKey(), sealed.getOutcome().getReference())));
            }
        }
        return outcomes;
    }

    private RequestOutcome find(RequestKey key, OutcomeReference reference) {
        if (reference.getRevision() != entry.index()) {
            return earlier.apply(key);
        }
        return decision.changes().stream()
                .filter(Change.OutcomePut.class::isInstance)
                .map(change -> ((Change.OutcomePut) change).outcome())
                .filter(put -> put.getKey().equals(key) && put.hasOutcome())
                .findFirst()
                .orElseThrow();
    }
}
