package io.surestate.testkit.attestation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.Tee;
import io.surestate.server.attestation.Appraisal;
import io.surestate.server.attestation.Verifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** Fuzzes the verifier. Random bytes would not pass its first checks, so most inputs are edits of valid evidence. */
public final class EvidenceFuzzTarget {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final byte[] REPORT_DATA = new byte[64];
    private static final Map<Tee, Valid> VALID = new ConcurrentHashMap<>();

    private record Valid(AttestationPolicy policy, AttestationEvidence evidence, AttestationVerdict verdict) {}

    private EvidenceFuzzTarget() {}

    private static Valid valid(Tee tee) {
        return VALID.computeIfAbsent(tee, same -> {
            TestAuthority vendor = new TestAuthority(tee, NOW);
            AttestationPolicy policy = vendor.policy().clearCollateral().build();
            AttestationEvidence evidence = vendor.evidence(REPORT_DATA)
                    .addAllCollateral(vendor.policy().getCollateralList())
                    .build();
            Appraisal appraisal = Verifier.verify(evidence, List.of(policy), REPORT_DATA, NOW);
            assertThat(appraisal.accepted()).as(appraisal.verdict().getReason()).isTrue();
            return new Valid(policy, evidence, appraisal.verdict());
        });
    }

    /** Each four bytes choose a part of the evidence, an offset in it, and a byte to put there or to cut it off there. */
    public static void edit(Tee tee, byte[] edits) {
        Valid valid = valid(tee);
        AttestationEvidence.Builder evidence = valid.evidence().toBuilder();
        for (ByteBuffer in = ByteBuffer.wrap(edits); in.remaining() >= 4; ) {
            int choice = Byte.toUnsignedInt(in.get());
            int offset = in.getChar();
            byte value = in.get();
            UnaryOperator<ByteString> change = old -> {
                int at = old.isEmpty() ? 0 : offset % old.size();
                return choice >= 224 || old.isEmpty()
                        ? old.substring(0, at)
                        : old.substring(0, at)
                                .concat(ByteString.copyFrom(new byte[] {value}))
                                .concat(old.substring(at + 1));
            };
            int item = choice / 4 % evidence.getCollateralCount();
            switch (choice % 4) {
                case 0 -> evidence.setCertificateTable(change.apply(evidence.getCertificateTable()));
                case 1 ->
                    evidence.setCollateral(
                            item,
                            change.apply(evidence.getCollateralBytes(item)).toStringUtf8());
                default -> evidence.setReport(change.apply(evidence.getReport()));
            }
        }
        judge(valid, evidence);
    }

    /** The bytes as each part of the evidence. */
    public static void replace(byte[] bytes) {
        for (Tee tee : List.of(Tee.TEE_SEV_SNP, Tee.TEE_TDX)) {
            judge(valid(tee), valid(tee).evidence().toBuilder().setReport(ByteString.copyFrom(bytes)));
        }
        Valid valid = valid(Tee.TEE_SEV_SNP);
        AttestationEvidence.Builder cut = valid.evidence().toBuilder().clearReport();
        judge(valid, cut.clone().setCertificateTable(ByteString.copyFrom(bytes)));
        judge(valid, cut.clone().addCollateral(new String(bytes, StandardCharsets.UTF_8)));
        judge(valid, cut.clone().addCollateral(TestAuthority.pem("X509 CRL", bytes)));
    }

    /** An edit of bytes that nobody signed may be accepted, but must not change what the evidence says. */
    private static void judge(Valid valid, AttestationEvidence.Builder evidence) {
        Appraisal appraisal = Verifier.verify(evidence.build(), List.of(valid.policy()), REPORT_DATA, NOW);
        if (appraisal.accepted()) {
            assertThat(appraisal.verdict()).isEqualTo(valid.verdict());
            int signed = switch (evidence.getTee()) {
                case TEE_SGX -> 432;
                case TEE_TDX -> 632;
                default -> 0x2A0;
            };
            assertThat(evidence.getReport()
                            .startsWith(valid.evidence().getReport().substring(0, signed)))
                    .isTrue();
        } else {
            assertThat(appraisal.verdict().getReason()).contains("(expected: ");
        }
    }
}
