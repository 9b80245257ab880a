package io.surestate.server.replication.commit;

import io.surestate.log.v1.Outcome;

/** A command's outcome and the revision of its entry. */
public record CommandOutcome(long revision, Outcome outcome) {}
