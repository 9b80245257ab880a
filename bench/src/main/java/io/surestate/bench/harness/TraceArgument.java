package io.surestate.bench.harness;

import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Reads a trace that an argument names, and reports a bad one as a mistake of usage. */
public final class TraceArgument {
    /** Reads one format. */
    public interface Reader<T> {
        T read(Path file, TraceBounds bounds) throws IOException;
    }

    private TraceArgument() {}

    public static <T> T read(CommandSpec spec, String label, Path file, Reader<T> reader) {
        try {
            return reader.read(file, TraceBounds.ordinary());
        } catch (NoSuchFileException missing) {
            throw new ParameterException(spec.commandLine(), label + ": " + file + ": no such file", missing);
        } catch (IOException unreadable) {
            throw new ParameterException(
                    spec.commandLine(),
                    label + ": " + file + ": cannot be read (expected: a readable file): " + unreadable.getMessage(),
                    unreadable);
        } catch (TraceException unreadable) {
            throw new ParameterException(spec.commandLine(), label + ": " + unreadable.getMessage(), unreadable);
        }
    }
}
