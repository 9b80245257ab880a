package io.surestate.server.attestation;

/** Why evidence or collateral is not accepted. The text is stored with the node, so it holds neither the time nor the nonce. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String field, String value, String expected) {
        super(field + ": " + value + " (expected: " + expected + ")", null, false, false);
    }

    static void unless(boolean holds, String field, String value, String expected) {
        if (!holds) {
            throw new Refusal(field, value, expected);
        }
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
