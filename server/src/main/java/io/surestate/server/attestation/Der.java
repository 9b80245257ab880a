package io.surestate.server.attestation;

import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * One DER value: as much of ASN.1 as the vendors' certificate extensions need.
 *
 * @param size with its tag and length
 */
record Der(Bytes content, int size) {
    private static final int LONG_FORM = 0x80;

    /** The value at the start of these bytes. */
    static Der of(Bytes bytes) {
        int first = bytes.u8(1);
        int digits = first < LONG_FORM ? 0 : first - LONG_FORM;
        Refusal.unless(digits <= 2, "certificate extension", "too long", "under 64 KiB");
        int length = digits == 0 ? first : bytes.at(2, digits).number().intValue();
        return new Der(bytes.at(2L + digits, length), 2 + digits + length);
    }

    /** The raw value of an extension. */
    static Optional<Bytes> extension(X509Certificate certificate, String oid) {
        return Optional.ofNullable(certificate.getExtensionValue(oid))
                .map(wrapped -> of(new Bytes("certificate extension", wrapped)).content());
    }

    /** In a sequence of pairs of an object identifier and a value, the value whose identifier ends with this arc. */
    Der member(int arc) {
        for (Bytes rest = content; rest.size() > 0; rest = rest.from(of(rest).size())) {
            Bytes pair = of(rest).content();
            Der oid = of(pair);
            if (oid.content().u8(oid.content().size() - 1) == arc) {
                return of(pair.from(oid.size()));
            }
        }
        throw new Refusal("certificate extension", "incomplete", "a member " + arc);
    }

    int integer() {
        Refusal.unless(content.size() <= 3, "certificate extension", "a large number", "a security version");
        return content.number().intValue();
    }
}
