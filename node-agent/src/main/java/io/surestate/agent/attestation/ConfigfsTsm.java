package io.surestate.agent.attestation;

import com.google.protobuf.ByteString;
import io.surestate.api.Names;
import io.surestate.api.limits.AttestationLimits;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.api.v1.Tee;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Evidence of an SEV-SNP or TDX guest from the kernel's configfs-tsm. One call at a time.
 *
 * @param entry the directory of this agent's report; the kernel fills it when it is made
 */
public record ConfigfsTsm(Path entry) implements EvidenceSource {
    /** Empty if the kernel offers no reports. */
    public static Optional<EvidenceSource> find(Path sysfs) {
        Path reports = sysfs.resolve("kernel/config/tsm/report");
        return Files.isDirectory(reports)
                ? Optional.of(new ConfigfsTsm(reports.resolve("surestate")))
                : Optional.empty();
    }

    /** The entry stays for the next call. If another process writes to it in between, the server refuses the report. */
    @Override
    public AttestationEvidence.Builder evidence(byte[] reportData) throws IOException {
        Files.createDirectories(entry);
        String provider = read("provider").toStringUtf8().strip();
        Tee tee = switch (provider) {
            case "sev_guest" -> Tee.TEE_SEV_SNP;
            case "tdx_guest" -> Tee.TEE_TDX;
            default ->
                throw new IOException(Names.message("configfs-tsm provider", provider, "sev_guest or tdx_guest"));
        };
        if (tee == Tee.TEE_SEV_SNP && Files.exists(entry.resolve("privlevel_floor"))) {
            // The level starts at 0, which a guest below an SVSM may not ask for.
            Files.write(entry.resolve("privlevel"), read("privlevel_floor").toByteArray(), StandardOpenOption.WRITE);
        }
        Files.write(entry.resolve("inblob"), reportData, StandardOpenOption.WRITE);
        AttestationEvidence.Builder evidence =
                AttestationEvidence.newBuilder().setTee(tee).setReport(read("outblob"));
        return tee == Tee.TEE_SEV_SNP && Files.exists(entry.resolve("auxblob"))
                ? evidence.setCertificateTable(read("auxblob"))
                : evidence;
    }

    private ByteString read(String attribute) throws IOException {
        try (InputStream in = Files.newInputStream(entry.resolve(attribute))) {
            byte[] content = in.readNBytes(AttestationLimits.REPORT_BYTES_MAX + 1);
            if (content.length > AttestationLimits.REPORT_BYTES_MAX) {
                throw new IOException(Names.message(
                        attribute, "too large", "at most " + AttestationLimits.REPORT_BYTES_MAX + " bytes"));
            }
            return ByteString.copyFrom(content);
        }
    }
}
