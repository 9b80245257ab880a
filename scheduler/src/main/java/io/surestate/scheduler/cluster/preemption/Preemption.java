package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.GangPlacement;

/** The victims whose end lets a claimant have this placement. */
record Preemption(PreemptionRights rights, VictimSet victims, GangPlacement placement) {}
