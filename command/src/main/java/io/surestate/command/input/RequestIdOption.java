package io.surestate.command.input;

import picocli.CommandLine.Option;

/** Declares the {@code --request-id} option of mutating commands. */
public final class RequestIdOption {
    @Option(
            names = "--request-id",
            paramLabel = "ID",
            description =
                    "Retry a request whose outcome is unknown: an id takes effect at most once. Default: a new id.")
    private String requestId = "";

    /** Returns the request id, or an empty string if none was given. */
    public String requestId() {
        return requestId;
    }
}
