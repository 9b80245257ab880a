package io.surestate.server.attestation;

import java.time.Instant;
import java.util.Optional;

/**
 * What genuine evidence says about its guest.
 *
 * @param measurement in hexadecimal, with colons between registers
 * @param tcb the platform's patch level, in words
 * @param tcbProblem why the policy does not accept that level
 * @param debug whether the host can read the guest's memory
 * @param validUntil when the first certificate or piece of collateral expires
 */
record Claims(
        String measurement,
        Bytes reportData,
        String tcb,
        Optional<Refusal> tcbProblem,
        boolean debug,
        Instant validUntil) {}
