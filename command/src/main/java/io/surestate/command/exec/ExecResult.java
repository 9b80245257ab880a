package io.surestate.command.exec;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.ExecResponse;
import io.surestate.client.ExecCall;

/** Holds the exit code and the standard output of a command that prints little. */
public record ExecResult(int exitCode, ByteString output) {
    /** Reads a call to its end, and discards its errors. */
    public static ExecResult await(ExecCall call) {
        ByteString output = ByteString.EMPTY;
        ExecResponse response = call.next();
        while (!response.hasEnd()) {
            output = output.concat(response.getOutput());
            response = call.next();
        }
        return new ExecResult(response.getEnd().getExitCode(), output);
    }
}
