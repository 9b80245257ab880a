package io.surestate.server.attestation;

import io.surestate.api.v1.Tee;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The parts of an Intel DCAP quote of version 3, 4 or 5, not verified yet.
 *
 * @param signed header and body, which the attestation key signs
 * @param body an enclave's report, or a trust domain's
 * @param qeReport of the quoting enclave, which vouches for the attestation key and is signed by the platform's PCK
 * @param certificates the PCK's first
 */
record Quote(
        Tee tee,
        Bytes signed,
        Bytes body,
        Bytes signature,
        Bytes attestationKey,
        Bytes qeReport,
        Bytes qeSignature,
        Bytes authenticationData,
        List<X509Certificate> certificates) {
    static final int TDX_10_BYTES = 584;

    private static final int TDX_15_BYTES = 648;
    private static final int ENCLAVE_BYTES = 384;
    private static final int HEADER_BYTES = 48;
    /** A type in 2 bytes and a size in 4. */
    private static final int DESCRIPTOR_BYTES = 6;

    private static final int ECDSA_P256 = 2;
    private static final int TEE_TYPE_TDX = 0x81;
    private static final int PCK_CHAIN = 5;
    private static final int QE_CERTIFICATION = 6;
    private static final String INTEL_QE_VENDOR = "939a7233f79c4ca9940a0db3957f0607";

    /** Ignores what follows the quote, since drivers return whole buffers. */
    static Quote parse(Bytes quote) {
        int version = quote.u16(0);
        Refusal.unless(version >= 3 && version <= 5, "quote version", Integer.toString(version), "3 to 5");
        Refusal.unless(quote.u16(2) == ECDSA_P256, "attestation key", "of type " + quote.u16(2), "ECDSA P-256");
        boolean tdx = version > 3 && quote.u32(4) == TEE_TYPE_TDX;
        Refusal.unless(tdx || quote.u32(4) == 0, "quote", "of an unknown TEE", "SGX or TDX");
        Refusal.unless(
                quote.at(12, 16).hex().equals(INTEL_QE_VENDOR), "quoting enclave", "of an unknown vendor", "Intel's");

        int size = !tdx ? ENCLAVE_BYTES : version == 5 && quote.u16(HEADER_BYTES) == 3 ? TDX_15_BYTES : TDX_10_BYTES;
        int type = !tdx ? 1 : size == TDX_10_BYTES ? 2 : 3;
        Bytes body = version == 5 ? typed(quote.from(HEADER_BYTES), "quote body", type) : quote.at(HEADER_BYTES, size);
        Refusal.unless(body.size() == size, "quote body", body.size() + " bytes", Integer.toString(size));
        int end = HEADER_BYTES + (version == 5 ? DESCRIPTOR_BYTES : 0) + size;

        Bytes proof = quote.at(end + 4L, quote.u32(end));
        Bytes qe = version == 3 ? proof.from(128) : typed(proof.from(128), "certification data", QE_CERTIFICATION);
        Bytes authentication = qe.at(ENCLAVE_BYTES + 66, qe.u16(ENCLAVE_BYTES + 64));
        Bytes pem = typed(qe.from(ENCLAVE_BYTES + 66L + authentication.size()), "certification data", PCK_CHAIN);
        List<X509Certificate> certificates = Collateral.parse(
                        "PCK chain", List.of(new String(pem.array(), StandardCharsets.US_ASCII)))
                .bounded()
                .certificates();
        Refusal.unless(!certificates.isEmpty(), "PCK chain", "empty", "the platform's certificate");
        return new Quote(
                tdx ? Tee.TEE_TDX : Tee.TEE_SGX,
                quote.at(0, end),
                body,
                proof.at(0, 64),
                proof.at(64, 64),
                qe.at(0, ENCLAVE_BYTES),
                qe.at(ENCLAVE_BYTES, 64),
                authentication,
                certificates);
    }

    private static Bytes typed(Bytes bytes, String name, int type) {
        Refusal.unless(bytes.u16(0) == type, name, "of type " + bytes.u16(0), "type " + type);
        return bytes.at(DESCRIPTOR_BYTES, bytes.u32(2));
    }
}
