package io.surestate.agent.oci;

import io.surestate.agent.host.ExplainedException;

/** An image that cannot be used as it is, with the reason for display. */
public final class ImageException extends ExplainedException {
    private static final long serialVersionUID = 1L;

    public ImageException(String message) {
        super(message);
    }
}
