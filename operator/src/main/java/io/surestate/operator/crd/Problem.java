package io.surestate.operator.crd;

/** Something that a person must correct. It is shown as a condition, so its message says what to do. */
public final class Problem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String reason;

    /** Creates one whose {@code reason} is a word in upper camel case, as Kubernetes requires. */
    public Problem(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    public String message() {
        return String.valueOf(getMessage());
    }
}
