package io.surestate.testkit.attestation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import io.surestate.api.ReportData;
import io.surestate.api.v1.AttestationChallenge;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.SnpTcb;
import io.surestate.api.v1.Tee;
import io.surestate.server.attestation.Verifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The verifier on evidence of real processors, from the test data of go-sev-guest, go-tdx-guest, Trustee and dcap-qvl. */
class RecordedEvidenceTest {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("surestate.data", "../../shared/data"), "attestation");
    private static final Instant JULY_2025 = Instant.parse("2025-07-01T00:00:00Z");
    private static final Instant MARCH_2026 = Instant.parse("2026-03-01T00:00:00Z");

    /** With a policy that lists its measurement, and its own report data as the challenge. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Sample(byte[] report, AttestationPolicy.Builder policy, byte[] reportData) {
        AttestationVerdict verdict(Instant now) {
            AttestationEvidence evidence = AttestationEvidence.newBuilder()
                    .setTee(policy.getTee())
                    .setReport(ByteString.copyFrom(report))
                    .build();
            return Verifier.verify(evidence, List.of(policy.build()), reportData, now)
                    .verdict();
        }

        String reason(Instant now) {
            return verdict(now).getReason();
        }

        Sample with(UnaryOperator<AttestationPolicy.Builder> change) {
            return new Sample(report, change.apply(policy.clone()), reportData);
        }
    }

    @BeforeEach
    void needsTheSamples() {
        assumeTrue(Files.isDirectory(DIRECTORY), "no recorded evidence in " + DIRECTORY + "; set surestate.data");
    }

    private static byte[] read(String file) throws IOException {
        return Files.readAllBytes(DIRECTORY.resolve(file));
    }

    private static Sample sample(Tee tee, byte[] report, int measurement, int reportData) {
        AttestationPolicy.Builder policy = AttestationPolicy.newBuilder()
                .setName("real")
                .setTee(tee)
                .setValidityMillis(3_600_000)
                .addMeasurements(
                        HexFormat.of().formatHex(report, measurement, measurement + (tee == Tee.TEE_SGX ? 32 : 48)));
        return new Sample(report, policy, Arrays.copyOfRange(report, reportData, reportData + 64));
    }

    /** The samples come without AMD's revocation lists. */
    private static Sample amd(String report, String key, String product) throws IOException {
        String chain = Files.readString(DIRECTORY.resolve("go-sev-guest/ask_ark_" + product + ".pem"));
        int root = chain.lastIndexOf("-----BEGIN");
        Sample sample = sample(Tee.TEE_SEV_SNP, read(report), 0x90, 0x50);
        sample.policy()
                .setRoots(chain.substring(root))
                .addCollateral(chain.substring(0, root))
                .addCollateral(TestAuthority.pem("CERTIFICATE", read(key)))
                .setAllowMissingCrl(true);
        assertThat(Verifier.problem(sample.policy().build())).isEmpty();
        return sample;
    }

    private static Sample intel(Tee tee, String file, String collateral) throws IOException {
        byte[] quote = read(file);
        int body = quote[0] == 5 ? 54 : 48;
        Sample sample = tee == Tee.TEE_SGX
                ? sample(tee, quote, body + 64, body + 320)
                : sample(tee, quote, body + 136, body + 520);
        JsonNode parts = new JsonMapper().readTree(read("dcap-qvl/" + collateral + "_collateral.json"));
        sample.policy()
                .setRoots(Files.readString(DIRECTORY.resolve("go-tdx-guest/trusted_root.pem")))
                .addCollateral(parts.path("tcb_info_issuer_chain").asText());
        for (String crl : List.of("root_ca_crl", "pck_crl")) {
            sample.policy()
                    .addCollateral(TestAuthority.pem(
                            "X509 CRL", HexFormat.of().parseHex(parts.path(crl).asText())));
        }
        Map.of("tcbInfo", "tcb_info", "enclaveIdentity", "qe_identity")
                .forEach((name, key) -> sample.policy()
                        .addCollateral("{\"%s\":%s,\"signature\":\"%s\"}"
                                .formatted(
                                        name,
                                        parts.path(key).asText(),
                                        parts.path(key + "_signature").asText())));
        assertThat(Verifier.problem(sample.policy().build())).isEmpty();
        return sample;
    }

    private static Sample milan() throws IOException {
        return amd("trustee/test-report.bin", "trustee/test-vcek.der", "milan");
    }

    private static Sample tdx() throws IOException {
        return intel(Tee.TEE_TDX, "dcap-qvl/tdx_quote", "tdx_quote");
    }

    private static Sample sgx() throws IOException {
        return intel(Tee.TEE_SGX, "dcap-qvl/sgx_quote", "sgx_quote")
                .with(policy -> policy.addTcbStatuses("ConfigurationAndSWHardeningNeeded"));
    }

    private static Sample version5() throws IOException {
        return intel(Tee.TEE_TDX, "go-tdx-guest/quote_v5_sample.dat", "tdx_quote_outdated");
    }

    @Test
    void aReportOfMilanIsAcceptedOnlyWithItsOwnKeyAndRoot() throws IOException {
        assertThat(milan().reason(JULY_2025)).isEmpty();
        assertThat(milan().verdict(JULY_2025).getTcb()).isEqualTo("bootloader 3, tee 0, snp 8, microcode 115");
        assertThat(milan().with(policy -> policy.setAllowMissingCrl(false)).reason(JULY_2025))
                .contains("revocation list");
        for (String product : List.of("genoa", "turin_vcek", "milan_vlek")) {
            assertThat(amd("trustee/test-report.bin", "trustee/test-vcek.der", product)
                            .reason(JULY_2025))
                    .contains("not issued under a root");
        }
        for (String key : List.of("legacy", "new")) {
            assertThat(amd("trustee/test-report.bin", "trustee/test-vcek-invalid-" + key + ".der", "milan")
                            .reason(JULY_2025))
                    .contains("VCEK: absent");
        }
    }

    @Test
    void aReportOfMilanHasItsLaunchVersionsButNoAliasCheck() throws IOException {
        SnpTcb.Builder launch = SnpTcb.newBuilder().setBootloader(3).setSnp(8).setMicrocode(115);
        assertThat(milan().with(policy -> policy.setMinLaunchTcb(launch)).reason(JULY_2025))
                .isEmpty();
        assertThat(milan().with(policy -> policy.setMinLaunchTcb(launch.setSnp(9)))
                        .reason(JULY_2025))
                .contains("launch TCB: bootloader 3, tee 0, snp 8, microcode 115");
        assertThat(milan().with(policy -> policy.setRequireAliasCheck(true)).reason(JULY_2025))
                .contains("alias check");
    }

    @Test
    void aDebugGuestIsRefused() throws IOException {
        Sample debug = amd("go-sev-guest/attestation.bin", "go-sev-guest/vcek.testcer", "milan");
        assertThat(debug.reason(JULY_2025)).contains("debug: allowed");
        assertThat(debug.with(policy -> policy.setAllowDebug(true)).reason(JULY_2025))
                .isEmpty();
    }

    @Test
    void aVlekIsAcceptedUntilItExpires() throws IOException {
        Sample vlek = amd("trustee/test-vlek-report.bin", "trustee/test-vlek.der", "milan_vlek")
                .with(policy -> policy.setMaxVmpl(1));
        assertThat(vlek.reason(JULY_2025)).isEmpty();
        assertThat(vlek.reason(MARCH_2026)).contains("VLEK: expired at 2025-12-10");
    }

    @Test
    void quotesGetIntelsStatusUntilTheirCollateralExpires() throws IOException {
        assertThat(tdx().reason(JULY_2025)).isEmpty();
        assertThat(tdx().verdict(JULY_2025).getTcb()).isEqualTo("UpToDate");
        assertThat(sgx().reason(JULY_2025)).isEmpty();
        assertThat(sgx().with(AttestationPolicy.Builder::clearTcbStatuses).reason(JULY_2025))
                .contains("TCB: ConfigurationAndSWHardeningNeeded (");
        assertThat(tdx().reason(MARCH_2026)).contains("expired at 2025-07-19");
        assertThat(sgx().reason(MARCH_2026)).contains("expired at 2025-07-19");
        assertThat(intel(Tee.TEE_TDX, "dcap-qvl/tdx_quote_outdated", "tdx_quote_outdated")
                        .reason(MARCH_2026))
                .contains("below every level");
    }

    /** These have no collateral of their own, so they borrow another sample's. */
    @Test
    void aQuoteNeedsTheTcbInfoOfItsPlatform() throws IOException {
        assertThat(version5().reason(MARCH_2026)).isEmpty();
        assertThat(intel(Tee.TEE_TDX, "go-tdx-guest/tdx_prod_quote_SPR_E4.dat", "tdx_quote")
                        .reason(JULY_2025))
                .contains("TCB info for FMSPC 50806f000000: absent");
    }

    @Test
    void recordedEvidenceDoesNotAnswerANewChallenge() throws IOException {
        byte[] fresh = ReportData.of(AttestationChallenge.getDefaultInstance());
        for (Sample sample : List.of(milan(), tdx(), sgx())) {
            assertThat(new Sample(sample.report(), sample.policy(), fresh).reason(JULY_2025))
                    .contains("report data");
        }
    }

    /** All of a report, and all of a quote up to its PCK chain, apart from lengths, which nobody signs. */
    @Test
    @Tag("parsers")
    void everyChangedByteIsRefused() throws IOException {
        changeEachByte(milan(), JULY_2025, 0x4A0, Set.of());
        changeEachByte(sgx(), JULY_2025, 432 + 4 + 128 + 448 + 34, Set.of(432));
        changeEachByte(tdx(), JULY_2025, 632 + 4 + 134 + 448 + 34, Set.of(632));
        changeEachByte(version5(), MARCH_2026, 702 + 4 + 134 + 448 + 34, Set.of(702));
    }

    private static void changeEachByte(Sample sample, Instant now, int bytes, Set<Integer> unsigned) {
        assertThat(sample.reason(now)).isEmpty();
        for (int at = 0; at < bytes; at++) {
            byte[] changed = sample.report().clone();
            changed[at] ^= (byte) (1 << at % 8);
            AttestationVerdict verdict = new Sample(changed, sample.policy(), sample.reportData()).verdict(now);
            // Without a measurement, it was refused before the policy's rules were applied.
            assertThat(unsigned.contains(at) || verdict.getMeasurement().isEmpty())
                    .as("byte %d of %s", at, verdict.getTee())
                    .isTrue();
        }
    }
}
