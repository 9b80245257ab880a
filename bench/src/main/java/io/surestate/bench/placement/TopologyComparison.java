package io.surestate.bench.placement;

import io.surestate.bench.harness.IntegerArgument;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.gpujobs.PhillyTrace;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares {@link TopologyReplay} with and without topology-aware placement. */
@Command(
        name = "TopologyComparison",
        description = "Compare gang spread and wait times on a trace, with and without topology awareness.")
public final class TopologyComparison implements Callable<Integer> {
    private static final double PERCENT = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "TRACE",
            description = "Comma-separated values with the columns num_gpu, submit_time and duration (milliseconds).")
    private Path trace = Path.of("");

    @Parameters(
            index = "1",
            paramLabel = "LOAD_PERCENT",
            converter = IntegerArgument.Positive.class,
            defaultValue = "80",
            description = "Offered load relative to cluster capacity (default: ${DEFAULT-VALUE}).")
    private int loadPercent;

    @Override
    public Integer call() {
        JobLog log = read();
        for (boolean near : new boolean[] {false, true}) {
            System.out.println(new TopologyReplay(log, loadPercent / PERCENT, near).run());
        }
        return CommandLine.ExitCode.OK;
    }

    private JobLog read() {
        try {
            return PhillyTrace.read(trace, TopologyReplay.GPUS, TraceBounds.ordinary())
                    .log();
        } catch (NoSuchFileException missing) {
            throw new ParameterException(spec.commandLine(), "TRACE: " + trace + ": no such file", missing);
        } catch (IOException unreadable) {
            throw new ParameterException(
                    spec.commandLine(),
                    "TRACE: " + trace + ": cannot be read (expected: a readable file): " + unreadable.getMessage(),
                    unreadable);
        } catch (TraceException unreadable) {
            throw new ParameterException(spec.commandLine(), "TRACE: " + unreadable.getMessage(), unreadable);
        }
    }
}
