package io.surestate.agent.attestation;

import io.surestate.api.v1.AttestationEvidence;
import java.io.IOException;

/** Has the hardware sign 64 bytes. May block. */
public interface EvidenceSource {
    /** Without its nonce. */
    AttestationEvidence.Builder evidence(byte[] reportData) throws IOException;
}
