package io.surestate.server.attestation;

import io.surestate.api.limits.AttestationLimits;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.AttestationVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of verifying evidence.
 *
 * @param verdict attested or refused, without its times
 * @param validity how long it may be believed; zero for a refusal
 * @param collateralExpires is when the first certificate or document on which it rests expires; empty for a refusal
 */
public record Appraisal(AttestationVerdict verdict, Duration validity, Optional<Instant> collateralExpires) {
    /** The reason may quote an agent, and reaches terminals. */
    public static Appraisal refused(AttestationVerdict known, String reason) {
        String line = reason.substring(0, Math.min(reason.length(), AttestationLimits.REASON_CHARS_MAX))
                .replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]", " ");
        return new Appraisal(
                known.toBuilder()
                        .setState(AttestationState.ATTESTATION_STATE_REFUSED)
                        .setReason(line)
                        .build(),
                Duration.ZERO,
                Optional.empty());
    }

    public static Appraisal refused(String reason) {
        return refused(AttestationVerdict.getDefaultInstance(), reason);
    }

    public boolean accepted() {
        return verdict.getState() == AttestationState.ATTESTATION_STATE_ATTESTED;
    }
}
