package io.surestate.agent.attestation;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.surestate.api.Tees;
import io.surestate.api.v1.AttestationEvidence;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/**
 * Evidence from the operator's hook, which prints {@code tee}, {@code report} and optionally {@code collateral} as JSON.
 *
 * @param lock an existing directory that no other hook locks
 */
public record EvidenceProgram(Hook hook, String node, Path lock) implements EvidenceSource {
    @Override
    public AttestationEvidence.Builder evidence(byte[] reportData) throws IOException {
        String hex = HexFormat.of().formatHex(reportData);
        Hook.Result result = hook.run(new Hook.Call(
                "attestation",
                "attestation-" + hex,
                lock,
                Map.of("node", node, "reportData", hex),
                Map.of("SURESTATE_NODE", node, "SURESTATE_REPORT_DATA", hex)));
        if (!result.passed()) {
            throw new IOException("hooks.attestation: " + result.failure());
        }
        JsonNode answer = result.answer();
        AttestationEvidence.Builder evidence = AttestationEvidence.newBuilder()
                .setTee(Tees.named(answer.path("tee").asText())
                        .orElseThrow(() -> malformed("tee", "SEV_SNP, TDX or SGX in a JSON object of up to 256 KiB")));
        try {
            evidence.setReport(ByteString.copyFrom(
                    Base64.getDecoder().decode(answer.path("report").asText())));
        } catch (IllegalArgumentException notBase64) {
            throw malformed("report", "Base64 on one line");
        }
        for (JsonNode item : answer.path("collateral")) {
            if (!item.isTextual()) {
                throw malformed("collateral", "a list of strings");
            }
            evidence.addCollateral(item.asText());
        }
        return evidence;
    }

    private static IOException malformed(String member, String expected) {
        return new IOException("hooks.attestation: no valid " + member + " in its output (expected: " + expected + ")");
    }
}
