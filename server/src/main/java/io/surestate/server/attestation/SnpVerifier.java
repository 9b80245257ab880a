package io.surestate.server.attestation;

import io.surestate.api.limits.AttestationLimits;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.SnpTcb;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/** Verifies an attestation report of AMD SEV-SNP, whose layout is that of the SEV-SNP firmware ABI. */
final class SnpVerifier {
    private static final int REPORT_BYTES = 0x4A0;
    private static final int GUEST_POLICY = 0x08;
    private static final int VMPL = 0x30;
    private static final int SIGNATURE_ALGORITHM = 0x34;
    private static final int PLATFORM_INFO = 0x40;
    private static final int KEY_INFO = 0x48;
    private static final int REPORT_DATA = 0x50;
    private static final int MEASUREMENT = 0x90;
    private static final int REPORTED_TCB = 0x180;
    private static final int CHIP_ID = 0x1A0;
    private static final int LAUNCH_TCB = 0x1F0;
    private static final int LAUNCH_MITIGATIONS = 0x1F8;
    private static final int CURRENT_MITIGATIONS = 0x200;
    private static final int SIGNATURE = 0x2A0;
    /** Of r and of s, each in a field of 72 bytes. */
    private static final int NUMBER_BYTES = 48;

    private static final int NUMBER_FIELD_BYTES = 72;
    private static final long MIGRATION_AGENT = 1 << 18;
    private static final long DEBUG = 1 << 19;
    private static final long ALIAS_CHECK_COMPLETE = 1 << 5;
    private static final int MITIGATIONS_VERSION = 5;
    private static final int TABLE_ENTRY_BYTES = 24;
    private static final int OCTET_STRING = 4;
    private static final String AMD = "1.3.6.1.4.1.3704.1.";
    private static final String FMC = AMD + "3.9";
    private static final String HARDWARE_ID = AMD + "4";
    private static final String CLOUD_PROVIDER = AMD + "5";

    private SnpVerifier() {}

    static Claims verify(
            Bytes report, AttestationPolicy policy, List<X509Certificate> roots, Collateral collateral, Instant now) {
        Refusal.unless(
                report.size() == REPORT_BYTES, "report", report.size() + " bytes", Integer.toString(REPORT_BYTES));
        Refusal.unless(
                report.u32(0) >= 2 && report.u32(0) <= 5, "report version", Long.toString(report.u32(0)), "2 to 5");
        Refusal.unless(report.u32(SIGNATURE_ALGORITHM) == 1, "signature algorithm", "unknown", "ECDSA P-384");
        int signingKey = report.u8(KEY_INFO) >> 2 & 7;
        Refusal.unless(signingKey <= 1, "report", "unsigned", "one signed by a VCEK or a VLEK");
        String name = signingKey == 0 ? "VCEK" : "VLEK";

        Chains chains = new Chains(roots, collateral, now);
        List<X509Certificate> candidates = collateral.certificates().stream()
                .filter(key -> signingKey == 0 ? isOfChip(key, report) : key.getExtensionValue(CLOUD_PROVIDER) != null)
                .filter(key -> certifiedTcb(key).equals(tcb(report.at(REPORTED_TCB, 8), key)))
                .sorted(Comparator.comparing((X509Certificate key) -> !chains.isCurrent(key)))
                .toList();
        Refusal.unless(
                !candidates.isEmpty(),
                name,
                "absent",
                "the certificate for this chip and its TCB version, from the host or in the collateral");
        Bytes signature = signature(report);
        X509Certificate key = candidates.stream()
                .filter(candidate -> Ecdsa.verifies(candidate.getPublicKey(), report.at(0, SIGNATURE), signature))
                .findFirst()
                .orElseThrow(() -> new Refusal("report signature", "invalid", "one by the " + name));
        Chains.Chain chain = chains.of(name, key);
        // AMD revokes only intermediates; a platform's key is superseded by a higher TCB version.
        chains.checkRevocation(
                "intermediate certificate", chain.authority(), chain.root(), !policy.getAllowMissingCrl());

        long guest = report.u32(GUEST_POLICY);
        Refusal.unless((guest & MIGRATION_AGENT) == 0, "migration agent", "allowed", "a guest policy without one");
        Refusal.unless(
                report.u32(VMPL) <= policy.getMaxVmpl(),
                "VMPL",
                Long.toString(report.u32(VMPL)),
                "at most " + policy.getMaxVmpl());
        return new Claims(
                report.at(MEASUREMENT, 48).hex(),
                report.at(REPORT_DATA, 64),
                describe(certifiedTcb(key)),
                firmwareProblem(report, policy, key),
                (guest & DEBUG) != 0,
                chains.validUntil());
    }

    /** Firmware can be updated below a running guest, so its state at the launch is judged apart from its state now. */
    private static Optional<Refusal> firmwareProblem(Bytes report, AttestationPolicy policy, X509Certificate key) {
        if (policy.getRequireAliasCheck() && (report.u32(PLATFORM_INFO) & ALIAS_CHECK_COMPLETE) == 0) {
            return Optional.of(new Refusal("alias check", "not complete", "firmware that has checked the memory"));
        }
        return below("TCB", certifiedTcb(key), policy.getMinTcb())
                .or(() -> below("launch TCB", tcb(report.at(LAUNCH_TCB, 8), key), policy.getMinLaunchTcb()))
                .or(() -> lacking("launch mitigations", report, LAUNCH_MITIGATIONS, policy.getLaunchMitigationsList()))
                .or(() -> lacking(
                        "current mitigations", report, CURRENT_MITIGATIONS, policy.getCurrentMitigationsList()));
    }

    private static Optional<Refusal> below(String name, SnpTcb tcb, SnpTcb min) {
        return isAtLeast(tcb, min)
                ? Optional.empty()
                : Optional.of(new Refusal(name, describe(tcb), "at least " + describe(min)));
    }

    private static Optional<Refusal> lacking(String name, Bytes report, int offset, List<Integer> required) {
        if (!required.isEmpty() && report.u32(0) < MITIGATIONS_VERSION) {
            return Optional.of(new Refusal(
                    "report version", Long.toString(report.u32(0)), MITIGATIONS_VERSION + ", which has " + name));
        }
        BitSet vector = BitSet.valueOf(report.at(offset, 8).array());
        List<Integer> absent = required.stream().filter(bit -> !vector.get(bit)).toList();
        return absent.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(name, "without the bits " + absent, "all of " + required));
    }

    /** The certificates that a host hands to its guests: entries of a GUID, an offset and a length, up to one of zeros. */
    static Collateral certificateTable(Bytes table) {
        List<X509Certificate> found = new ArrayList<>();
        for (int at = 0; table.size() > 0 && !table.at(at, TABLE_ENTRY_BYTES).isZero(); at += TABLE_ENTRY_BYTES) {
            Refusal.unless(
                    at < TABLE_ENTRY_BYTES * AttestationLimits.EVIDENCE_ITEMS_MAX,
                    "certificate table",
                    "too long",
                    "at most " + AttestationLimits.EVIDENCE_ITEMS_MAX + " entries");
            byte[] entry = table.at(table.u32(at + 16), table.u32(at + 20)).array();
            try {
                String text = new String(entry, StandardCharsets.US_ASCII);
                found.addAll(
                        text.startsWith("-----")
                                ? Collateral.parse("certificate table", List.of(text))
                                        .certificates()
                                : List.of(Collateral.certificate("certificate table", entry)));
            } catch (Refusal noCertificate) {
                // Hosts may add entries of their own.
            }
        }
        return Collateral.of(found);
    }

    private static Bytes signature(Bytes report) {
        Bytes r = report.at(SIGNATURE, NUMBER_FIELD_BYTES);
        Bytes s = report.from(SIGNATURE + NUMBER_FIELD_BYTES);
        Refusal.unless(
                r.from(NUMBER_BYTES).isZero() && s.from(NUMBER_BYTES).isZero(),
                "report signature",
                "malformed",
                "zeros after r and s");
        return r.at(0, NUMBER_BYTES).reversed().plus(s.at(0, NUMBER_BYTES).reversed());
    }

    /** A host may mask the chip's id, and Turin's has only 8 bytes. */
    private static boolean isOfChip(X509Certificate key, Bytes report) {
        Bytes chip = report.at(CHIP_ID, 64);
        return Der.extension(key, HARDWARE_ID)
                .map(SnpVerifier::hardwareId)
                .filter(id -> chip.isZero() || chip.hex().startsWith(id.hex()))
                .isPresent();
    }

    /** AMD writes the bare id or an octet string. Only the size tells them apart, since an id can begin with any bytes. */
    private static Bytes hardwareId(Bytes value) {
        int size = value.size() - 2;
        boolean wrapped = (size == 64 || size == 8) && value.u8(0) == OCTET_STRING && value.u8(1) == size;
        return wrapped ? value.from(2) : value;
    }

    private static SnpTcb certifiedTcb(X509Certificate key) {
        ToIntFunction<String> version = oid ->
                Der.extension(key, oid).map(value -> Der.of(value).integer()).orElse(0);
        return SnpTcb.newBuilder()
                .setBootloader(version.applyAsInt(AMD + "3.1"))
                .setTee(version.applyAsInt(AMD + "3.2"))
                .setSnp(version.applyAsInt(AMD + "3.3"))
                .setMicrocode(version.applyAsInt(AMD + "3.8"))
                .setFmc(version.applyAsInt(FMC))
                .build();
    }

    /** The layout changed with Turin, whose keys have an FMC version. */
    private static SnpTcb tcb(Bytes tcb, X509Certificate key) {
        SnpTcb.Builder versions = SnpTcb.newBuilder().setMicrocode(tcb.u8(7));
        return key.getExtensionValue(FMC) == null
                ? versions.setBootloader(tcb.u8(0))
                        .setTee(tcb.u8(1))
                        .setSnp(tcb.u8(6))
                        .build()
                : versions.setFmc(tcb.u8(0))
                        .setBootloader(tcb.u8(1))
                        .setTee(tcb.u8(2))
                        .setSnp(tcb.u8(3))
                        .build();
    }

    private static boolean isAtLeast(SnpTcb tcb, SnpTcb min) {
        return tcb.getBootloader() >= min.getBootloader()
                && tcb.getTee() >= min.getTee()
                && tcb.getSnp() >= min.getSnp()
                && tcb.getMicrocode() >= min.getMicrocode()
                && tcb.getFmc() >= min.getFmc();
    }

    private static String describe(SnpTcb tcb) {
        return "bootloader " + tcb.getBootloader() + ", tee " + tcb.getTee() + ", snp " + tcb.getSnp() + ", microcode "
                + tcb.getMicrocode() + (tcb.getFmc() == 0 ? "" : ", fmc " + tcb.getFmc());
    }
}
