package io.surestate.api.limits;

/** Limits of the stream of commands. */
public interface CommandStreamLimits {
    /** Commands in one message. A server also stops reading a stream while so many are unanswered. */
    int COMMANDS_MAX = 1_000;

    /** Bytes of one message of commands. A server also stops reading a stream while so many are unanswered. */
    int MESSAGE_BYTES_MAX = 256 << 10;

    /** Clients send a larger request as a unary call, so that it does not delay the others. */
    int STREAMED_REQUEST_BYTES_MAX = 32 << 10;
}
