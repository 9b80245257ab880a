package io.surestate.command;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Does what a step needs of the process that the script started as srun, beyond what a {@link Caller} does. */
public interface SrunProcess {
    /** Returns the agent's answer to a request for slots. It waits while the step is queued, or while the agent restarts. */
    String askOwner(String request) throws IOException;

    /** Returns whether the start of a file can be read and has a match. The pattern must mean the same in Perl. */
    boolean contains(Path file, int bytesMax, Pattern pattern);

    Path realPath(Path file) throws IOException;

    /** Empties a file if it exists and is regular. */
    void truncate(Path file) throws IOException;

    /** Starts its only child, which inherits its descriptors and variables, and gets these too. The result is the exit code. A second call starts none. */
    CompletableFuture<Integer> startChild(List<String> command, Map<String, String> variables) throws IOException;

    /** Represents an srun whose command runs in another process. If that is killed, the client sends the command to the next. */
    interface ThinClient extends SrunProcess {
        /** Has it write a plan and become this command, which ends its connection. */
        void exec(Path planFile, byte[] plan, List<String> command, Map<String, String> variables) throws IOException;

        /** Returns the value that this process or an earlier one has left with the client, or an empty one. */
        ByteString recall(String key) throws IOException;

        /**
         * Leaves a value with the client, which does all of this or nothing, however this process ends.
         *
         * @param usedInput is the number of further bytes of input that a later process does not get again
         * @param output is printed, as {@code errors} is
         * @return the reason for which they could not be printed
         */
        Optional<String> keep(String key, ByteString value, int usedInput, ByteString output, ByteString errors)
                throws IOException;
    }
}
