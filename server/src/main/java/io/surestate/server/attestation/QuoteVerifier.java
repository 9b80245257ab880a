package io.surestate.server.attestation;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.Tees;
import io.surestate.api.v1.AttestationPolicy;
import io.surestate.api.v1.Tee;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Verifies a quote of Intel TDX or SGX with its collateral. */
final class QuoteVerifier {
    private static final String UP_TO_DATE = "UpToDate";
    private static final String PCK = "PCK certificate";
    private static final String SGX_EXTENSION = "1.2.840.113741.1.13.1";
    private static final int PCK_TCB = 2;
    private static final int PCK_PCE_ID = 3;
    private static final int PCK_FMSPC = 4;

    private static final int ENCLAVE_ATTRIBUTES = 48;
    private static final int ENCLAVE_DEBUG = 2;
    private static final int MRENCLAVE = 64;
    private static final int ENCLAVE_REPORT_DATA = 320;

    /** Each bit of their first byte puts the trust domain under debug. */
    private static final int TD_ATTRIBUTES = 120;

    private static final long TD_MIGRATABLE = 1 << 29;
    /** MRTD and RTMR0 to RTMR3. */
    private static final List<Integer> TD_REGISTERS = List.of(136, 328, 376, 424, 472);

    private static final int TD_REPORT_DATA = 520;
    private static final int MRSERVICETD = 600;

    private QuoteVerifier() {}

    static Claims verify(
            Bytes bytes, AttestationPolicy policy, List<X509Certificate> roots, Collateral collateral, Instant now) {
        Quote quote = Quote.parse(bytes);
        Refusal.unless(
                quote.tee() == policy.getTee(), "quote", "of " + Tees.name(quote.tee()), Tees.name(policy.getTee()));
        Chains chains = new Chains(roots, collateral.plus(Collateral.of(quote.certificates())), now);
        Chains.Chain chain = chains.of(PCK, quote.certificates().get(0));
        checkSignatures(quote, chain.leaf());
        chains.checkRevocation("intermediate certificate", chain.authority(), chain.root(), true);
        chains.checkRevocation(PCK, chain.leaf(), chain.authority(), true);

        List<String> statuses = statuses(quote, chain, chains)
                .filter(status -> !status.equals(UP_TO_DATE))
                .distinct()
                .toList();
        String tcb = statuses.isEmpty() ? UP_TO_DATE : String.join(", ", statuses);
        Optional<Refusal> problem = policy.getTcbStatusesList().containsAll(statuses)
                ? Optional.empty()
                : Optional.of(new Refusal("TCB", tcb, UP_TO_DATE + ", or a status in tcbStatuses"));
        Bytes body = quote.body();
        if (quote.tee() == Tee.TEE_SGX) {
            boolean debug = (body.u8(ENCLAVE_ATTRIBUTES) & ENCLAVE_DEBUG) != 0;
            return new Claims(
                    body.at(MRENCLAVE, 32).hex(),
                    body.at(ENCLAVE_REPORT_DATA, 64),
                    tcb,
                    problem,
                    debug,
                    chains.validUntil());
        }
        Refusal.unless(
                (body.u32(TD_ATTRIBUTES) & TD_MIGRATABLE) == 0
                        && (body.size() == Quote.TDX_10_BYTES
                                || body.from(MRSERVICETD).isZero()),
                "trust domain",
                "migratable or bound to a service TD",
                "neither");
        String registers =
                TD_REGISTERS.stream().map(offset -> body.at(offset, 48).hex()).collect(Collectors.joining(":"));
        return new Claims(
                registers, body.at(TD_REPORT_DATA, 64), tcb, problem, body.u8(TD_ATTRIBUTES) != 0, chains.validUntil());
    }

    private static void checkSignatures(Quote quote, X509Certificate pck) {
        Refusal.unless(
                Ecdsa.verifies(pck.getPublicKey(), quote.qeReport(), quote.qeSignature()),
                "signature of the quoting enclave's report",
                "invalid",
                "one by the PCK");
        byte[] keyHash;
        try {
            keyHash = MessageDigest.getInstance("SHA-256")
                    .digest(quote.attestationKey()
                            .plus(quote.authenticationData())
                            .array());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        Refusal.unless(
                Arrays.equals(
                        Arrays.copyOf(keyHash, 64),
                        quote.qeReport().from(ENCLAVE_REPORT_DATA).array()),
                "attestation key",
                "unknown",
                "the one in the quoting enclave's report");
        Refusal.unless(
                Ecdsa.verifies(Ecdsa.p256(quote.attestationKey()), quote.signed(), quote.signature()),
                "quote signature",
                "invalid",
                "one by the attestation key");
    }

    private static Stream<String> statuses(Quote quote, Chains.Chain chain, Chains chains) {
        boolean tdx = quote.tee() == Tee.TEE_TDX;
        Der pck = Der.of(Der.extension(chain.leaf(), SGX_EXTENSION)
                .orElseThrow(() -> new Refusal(PCK, "no SGX extension", "one")));
        String fmspc = pck.member(PCK_FMSPC).content().hex();
        String pceId = pck.member(PCK_PCE_ID).content().hex();
        JsonNode info = chains.document(
                "TCB info for FMSPC " + fmspc,
                chain.root(),
                document -> document.id().equals(tdx ? "TDX" : "SGX")
                        && document.body().path("version").asInt() == 3
                        && document.body().path("fmspc").asText().equalsIgnoreCase(fmspc)
                        && document.body().path("pceId").asText().equalsIgnoreCase(pceId));
        JsonNode identity = chains.document(
                "QE identity",
                chain.root(),
                document -> document.id().equals(tdx ? "TD_QE" : "QE")
                        && document.body().path("version").asInt() == 2);
        Optional<Bytes> trustDomain = tdx ? Optional.of(quote.body()) : Optional.empty();
        return Stream.concat(
                Stream.of(
                        TcbLevels.ofPlatform(info, pck.member(PCK_TCB), trustDomain),
                        TcbLevels.ofQuotingEnclave(identity, quote.qeReport())),
                trustDomain.flatMap(body -> TcbLevels.ofModule(info, body)).stream());
    }
}
