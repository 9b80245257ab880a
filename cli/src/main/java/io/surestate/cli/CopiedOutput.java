package io.surestate.cli;

import io.surestate.api.StepProtocol;
import java.io.File;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/**
 * Appends what a command prints to a file first, from which the agent learns that these lines are not the progress of its job.
 * The launcher names the file.
 */
final class CopiedOutput extends FilterOutputStream {
    private final File copy;

    private CopiedOutput(OutputStream stream, File copy) {
        super(stream);
        this.copy = copy;
    }

    static OutputStream of(OutputStream stream, Map<String, String> environment) {
        String path = environment.getOrDefault("SURESTATE_CALLER_COPY", "");
        return path.isEmpty() ? stream : new CopiedOutput(stream, new File(path));
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        if (copy.length() > StepProtocol.COPY_BYTES_MAX) {
            var unused = copy.renameTo(new File(copy + StepProtocol.OLDER_COPY_SUFFIX));
        }
        try (OutputStream file = new FileOutputStream(copy, true)) {
            file.write(bytes, from, count);
        } catch (IOException unwritable) {
            // These lines then count as progress, which can only delay the end of a stall.
        }
        out.write(bytes, from, count);
    }
}
