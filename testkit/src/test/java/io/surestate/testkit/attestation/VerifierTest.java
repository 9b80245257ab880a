package io.surestate.testkit.attestation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.api.ReportData;
import io.surestate.api.v1.AttestationChallenge;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.SnpTcb;
import io.surestate.api.v1.Tee;
import io.surestate.server.attestation.Appraisal;
import io.surestate.server.attestation.CollateralExpiry;
import io.surestate.server.attestation.Verifier;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verifier on synthetic evidence, where every field can be varied under a valid signature. */
class VerifierTest {
    private static final Instant ISSUED = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant NOW = ISSUED.plus(Duration.ofDays(1));
    private static final byte[] FRESH = reportData("nonce", "key");
    private static final TestAuthority SNP = new TestAuthority(Tee.TEE_SEV_SNP, ISSUED);
    private static final TestAuthority TDX = new TestAuthority(Tee.TEE_TDX, ISSUED);
    private static final TestAuthority SGX = new TestAuthority(Tee.TEE_SGX, ISSUED);
    private static final List<TestAuthority> ALL = List.of(SNP, TDX, SGX);

    private static byte[] reportData(String nonce, String key) {
        return ReportData.of(AttestationChallenge.newBuilder()
                .setNonce(ByteString.copyFromUtf8(nonce))
                .setKeySha256(ByteString.copyFromUtf8(key))
                .build());
    }

    private static Appraisal verify(
            AttestationEvidence.Builder evidence, AttestationPolicy.Builder policy, Instant now) {
        return Verifier.verify(evidence.build(), List.of(policy.build()), FRESH, now);
    }

    /** Empty = accepted. */
    private static String reason(AttestationEvidence.Builder evidence, AttestationPolicy.Builder policy) {
        Appraisal appraisal = verify(evidence, policy, NOW);
        assertThat(appraisal.accepted())
                .isEqualTo(appraisal.verdict().getReason().isEmpty());
        return appraisal.verdict().getReason();
    }

    @Test
    void evidenceForAnotherNonceOrKeyIsRefused() {
        for (TestAuthority vendor : ALL) {
            assertThat(reason(vendor.evidence(FRESH), vendor.policy())).isEmpty();
            assertThat(reason(vendor.evidence(reportData("older", "key")), vendor.policy()))
                    .contains("report data");
            assertThat(reason(vendor.evidence(reportData("nonce", "other")), vendor.policy()))
                    .contains("report data");
        }
    }

    @Test
    void aVerdictEndsWithItsCollateral() {
        Instant end = ISSUED.plus(Duration.ofDays(30));
        for (TestAuthority vendor : List.of(SNP, TDX)) {
            AttestationEvidence.Builder evidence = vendor.evidence(FRESH);
            assertThat(verify(evidence, vendor.policy(), NOW).validity()).hasHours(1);
            assertThat(verify(evidence, vendor.policy(), end.minusSeconds(9)).validity())
                    .hasSeconds(9);
            assertThat(verify(evidence, vendor.policy(), end).verdict().getReason())
                    .contains("expired at " + end);
            assertThat(verify(evidence, vendor.policy(), ISSUED.minusSeconds(1))
                            .verdict()
                            .getReason())
                    .contains("not valid before");
        }
    }

    @Test
    void aRootOfTheSameNameThatComesWithTheEvidenceCountsForNothing() {
        for (TestAuthority vendor : List.of(SNP, TDX)) {
            TestAuthority forger = new TestAuthority(vendor.policy().getTee(), ISSUED);
            AttestationEvidence.Builder forged = forger.evidence(FRESH)
                    .addAllCollateral(forger.policy().getCollateralList())
                    .addCollateral(forger.policy().getRoots());
            assertThat(reason(forged, vendor.policy())).contains("not issued under a root of the policy");
            // Genuine evidence with the forger's lists.
            AttestationPolicy.Builder lacking = vendor.policy().setCollateral(0, forger.crl(0));
            assertThat(reason(vendor.evidence(FRESH), lacking)).contains("revocation list", "absent");
        }
    }

    @Test
    void debugGuestsNeedThePolicysConsent() {
        Map.of(
                        SNP,
                        SNP.evidence(FRESH, report -> report.putInt(8, 0xb0000)),
                        TDX,
                        TDX.evidence(FRESH, body -> body.put(120, (byte) 1)),
                        SGX,
                        SGX.evidence(FRESH, body -> body.put(48, (byte) 2)))
                .forEach((vendor, evidence) -> {
                    assertThat(reason(evidence, vendor.policy())).contains("debug: allowed");
                    assertThat(reason(evidence, vendor.policy().setAllowDebug(true)))
                            .isEmpty();
                });
    }

    @Test
    void guestsThatCanBeMigratedAndLessPrivilegedRequestersAreRefused() {
        assertThat(reason(SNP.evidence(FRESH, report -> report.putInt(8, 0x70000)), SNP.policy()))
                .contains("migration agent");
        assertThat(reason(TDX.evidence(FRESH, body -> body.putInt(120, 1 << 29)), TDX.policy()))
                .contains("migratable");
        assertThat(reason(SNP.evidence(FRESH, report -> report.putInt(0x30, 1)), SNP.policy()))
                .contains("VMPL: 1");
        // The host's own request.
        assertThat(reason(
                        SNP.evidence(FRESH, report -> report.putInt(0x30, -1)),
                        SNP.policy().setMaxVmpl(3)))
                .contains("VMPL");
    }

    @Test
    void anUnknownMeasurementIsShownAndRefused() {
        AttestationVerdict verdict = verify(SNP.evidence(FRESH), SNP.policy().setMeasurements(0, "00".repeat(48)), NOW)
                .verdict();
        assertThat(verdict.getReason()).contains("measurement: unknown");
        assertThat(verdict.getMeasurement()).isEqualTo(SNP.measurement());

        AttestationEvidence.Builder otherKernel = TDX.evidence(FRESH, body -> body.put(376, (byte) 1));
        String zeros = "00".repeat(48);
        assertThat(reason(otherKernel, TDX.policy().setMeasurements(0, TDX.measurement() + ":*:" + zeros)))
                .contains("measurement");
        assertThat(reason(
                        otherKernel, TDX.policy().setMeasurements(0, TDX.measurement() + ":" + zeros + ":*:" + zeros)))
                .isEmpty();
    }

    @Test
    void thePolicysRevocationWinsOverTheNodesOlderList() {
        for (int serial : List.of(TestAuthority.AUTHORITY, TestAuthority.PLATFORM, TestAuthority.TCB_SIGNER)) {
            assertThat(reason(
                            TDX.evidence(FRESH).addCollateral(TDX.crl(0)),
                            TDX.policy().setCollateral(0, TDX.crl(serial))))
                    .contains("revoked");
        }
        assertThat(reason(
                        SNP.evidence(FRESH),
                        SNP.policy().setAllowMissingCrl(true).addCollateral(SNP.crl(TestAuthority.AUTHORITY))))
                .contains("revoked");
    }

    @Test
    void theNewestTcbInfoDecides() {
        AttestationEvidence.Builder withOlder = SGX.evidence(FRESH).addCollateral(SGX.tcbInfo(1, 5));
        AttestationPolicy.Builder raised = SGX.policy().setCollateral(2, SGX.tcbInfo(2, 6));
        assertThat(reason(withOlder, raised)).contains("TCB: OutOfDate");
        assertThat(reason(withOlder, raised.addTcbStatuses("OutOfDate"))).isEmpty();
        assertThat(reason(
                        SGX.evidence(FRESH),
                        SGX.policy().setCollateral(2, SGX.tcbInfo(1, 6).replace(":6", ":5"))))
                .contains("no valid signature");
    }

    @Test
    void theModuleAndTheQuotingEnclaveHaveLevelsOfTheirOwn() {
        assertThat(reason(TDX.evidence(FRESH, body -> body.put(0, (byte) 4)), TDX.policy()))
                .contains("TCB: OutOfDate");
        assertThat(reason(TDX.evidence(FRESH, body -> body.put(2, (byte) 4)), TDX.policy()))
                .contains("TCB: OutOfDate");
        assertThat(reason(TDX.evidence(FRESH, body -> body.put(1, (byte) 9)), TDX.policy()))
                .contains("TDX module: unknown");
        assertThat(reason(TDX.evidence(FRESH, body -> body.put(64, (byte) 1)), TDX.policy()))
                .contains("TDX module: unknown");
        Map.<UnaryOperator<String>, String>of(
                        text -> text.replace("\"isvsvn\":5", "\"isvsvn\":6"), "TCB: OutOfDate",
                        text -> text.replace("CDCD", "EFEF"), "quoting enclave: unknown",
                        text -> text.replace("\"attributes\":\"00", "\"attributes\":\"11"), "quoting enclave: unknown")
                .forEach((edit, expected) -> assertThat(
                                reason(SGX.evidence(FRESH), SGX.policy().addCollateral(SGX.qeIdentity(2, edit))))
                        .contains(expected));
    }

    @Test
    void amdsVersionsAreThoseThatItCertified() {
        AttestationPolicy.Builder higher =
                SNP.policy().setMinTcb(SnpTcb.newBuilder().setSnp(6));
        assertThat(reason(SNP.evidence(FRESH), higher)).contains("TCB: bootloader 0, tee 0, snp 5");
        assertThat(reason(SNP.evidence(FRESH, report -> report.put(0x186, (byte) 6)), higher))
                .contains("VCEK: absent");
    }

    @Test
    void aGuestThatWasLaunchedUnderOlderFirmwareIsRefusedAfterALiveUpdate() {
        AttestationEvidence.Builder updated = SNP.evidence(FRESH, report -> report.put(0x1F6, (byte) 4));
        assertThat(reason(updated, SNP.policy())).isEmpty();
        assertThat(reason(
                        updated,
                        SNP.policy().setMinLaunchTcb(SnpTcb.newBuilder().setSnp(4))))
                .isEmpty();
        assertThat(reason(
                        updated,
                        SNP.policy().setMinLaunchTcb(SnpTcb.newBuilder().setSnp(5))))
                .contains("launch TCB: bootloader 0, tee 0, snp 4");
    }

    @Test
    void aPolicyCanRequireTheAliasCheck() {
        AttestationPolicy.Builder policy = SNP.policy().setRequireAliasCheck(true);
        assertThat(reason(SNP.evidence(FRESH, report -> report.putLong(0x40, ~0x20L)), policy))
                .contains("alias check: not complete");
        assertThat(reason(SNP.evidence(FRESH, report -> report.putLong(0x40, 0x20)), policy))
                .isEmpty();
    }

    @Test
    void aPolicyCanRequireMitigationsAtLaunchAndNow() {
        Consumer<ByteBuffer> vectors = report -> report.putLong(0x1F8, 1).putLong(0x200, 3 | 1L << 63);
        AttestationEvidence.Builder evidence = SNP.evidence(FRESH, vectors.andThen(report -> report.putInt(0, 5)));
        assertThat(reason(evidence, SNP.policy().addLaunchMitigations(0).addAllCurrentMitigations(List.of(1, 63))))
                .isEmpty();
        assertThat(reason(evidence, SNP.policy().addAllLaunchMitigations(List.of(0, 1))))
                .contains("launch mitigations: without the bits [1]");
        assertThat(reason(evidence, SNP.policy().addCurrentMitigations(32)))
                .contains("current mitigations: without the bits [32]");
        assertThat(reason(SNP.evidence(FRESH, vectors), SNP.policy().addLaunchMitigations(0)))
                .contains("report version: 3");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 07, 64, true",
        "'', 07, 8, true",
        "0440, 07, 64, true",
        "0408, 07, 8, true",
        "0440, 08, 64, false",
        "0400, 07, 0, false"
    })
    void aHardwareIdIsRawOrAnOctetString(String header, String filler, int bytes, boolean matches) {
        TestAuthority vendor =
                new TestAuthority(Tee.TEE_SEV_SNP, ISSUED, HexFormat.of().parseHex(header + filler.repeat(bytes)));
        assertThat(reason(vendor.evidence(FRESH), vendor.policy())).matches(matches ? "" : ".*VCEK: absent.*");
    }

    @Test
    void onePolicyOfTheRightKindIsEnough() {
        AttestationPolicy other = SGX.policy()
                .setName("other")
                .setMeasurements(0, "00".repeat(32))
                .build();
        AttestationEvidence evidence = SGX.evidence(FRESH).build();
        assertThat(Verifier.verify(
                                evidence,
                                List.of(
                                        TDX.policy().build(),
                                        other,
                                        SGX.policy().build()),
                                FRESH,
                                NOW)
                        .verdict()
                        .getPolicy())
                .isEqualTo("test");
        assertThat(reason(SGX.evidence(FRESH), TDX.policy())).isEqualTo("no attestation policy is for SGX");
        assertThat(reason(SGX.evidence(FRESH).setTee(Tee.TEE_TDX), TDX.policy()))
                .contains("quote: of SGX");
    }

    @Test
    void evidenceIsBounded() {
        assertThat(reason(SNP.evidence(FRESH).setReport(ByteString.copyFrom(new byte[40_000])), SNP.policy()))
                .contains("at most 32768");
        assertThat(reason(SNP.evidence(FRESH).addCollateral("x".repeat(400_000)), SNP.policy()))
                .contains("with its collateral");
        AttestationEvidence.Builder many = SGX.evidence(FRESH);
        IntStream.range(0, 33).forEach(i -> many.addCollateral(SGX.qeIdentity(i, text -> text)));
        assertThat(reason(many, SGX.policy())).contains("33 items");
        byte[] nested = HexFormat.of().parseHex("3080".repeat(50_000));
        assertThat(reason(SNP.evidence(FRESH).addCollateral(TestAuthority.pem("CERTIFICATE", nested)), SNP.policy()))
                .contains("malformed");
    }

    @Test
    void aPolicyNeedsSelfSignedRootsAndReadableCollateral() {
        assertThat(Verifier.problem(TDX.policy().build())).isEmpty();
        assertThat(Verifier.problem(SNP.policy()
                                .setRoots(SNP.policy().getCollateral(1))
                                .build())
                        .orElseThrow())
                .startsWith("roots: not only self-signed");
        assertThat(Verifier.problem(TDX.policy().addCollateral("{}").build()).orElseThrow())
                .startsWith("collateral: unknown JSON");
    }

    @Property(tries = 60)
    void damagedEvidenceIsJudgedWithoutAnException(@ForAll Tee tee, @ForAll @Size(max = 13) byte[] edits) {
        EvidenceFuzzTarget.edit(tee == Tee.TEE_TDX || tee == Tee.TEE_SGX ? tee : Tee.TEE_SEV_SNP, edits);
    }

    @Test
    void aPolicyIsWarnedOfUntilEachPartHasANewerEdition() {
        Instant end = ISSUED.plus(Duration.ofDays(30));
        for (TestAuthority vendor : ALL) {
            AttestationPolicy policy = vendor.policy().build();
            assertThat(verify(vendor.evidence(FRESH), vendor.policy(), NOW).collateralExpires())
                    .contains(end);
            assertThat(CollateralExpiry.warning(policy, NOW)).isEmpty();
            assertThat(CollateralExpiry.warning(policy, end.minus(Duration.ofDays(13)))
                            .orElseThrow())
                    .contains("expires at " + end);
        }
        TestAuthority later = new TestAuthority(Tee.TEE_TDX, end);
        AttestationPolicy.Builder policy = TDX.policy();
        assertThat(CollateralExpiry.warning(policy.build(), end).orElseThrow())
                .contains("revocation list", "expired at");
        assertThat(CollateralExpiry.warning(policy.addCollateral(later.crl(0)).build(), end)
                        .orElseThrow())
                .contains("TCB info");
        assertThat(CollateralExpiry.warning(
                                policy.addCollateral(later.tcbInfo(1, 1)).build(), end)
                        .orElseThrow())
                .contains("QE identity");
        assertThat(CollateralExpiry.warning(
                        policy.addCollateral(later.qeIdentity(1, text -> text)).build(), end))
                .isEmpty();
    }
}
