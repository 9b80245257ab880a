package io.surestate.cli.simulate;

import io.surestate.cli.CliContext;
import io.surestate.cli.output.OutputFormat;
import io.surestate.cli.output.Printer;
import io.surestate.sim.demand.LogBacktest;
import io.surestate.sim.trace.TraceBounds;
import java.util.List;
import picocli.CommandLine.Option;

/** Options that measure demand forecasts and pre-allocation instead of comparing policies. */
final class DemandOptions {
    @Option(
            names = "--forecast",
            description = "swf: test the demand forecast on what the log's jobs held, beside two fixed rules.")
    private boolean forecast;

    @Option(
            names = "--periodic",
            paramLabel = "PROCS,RUN,PERIOD",
            description =
                    "swf: add a tenant with a recurring job, such as 16,1h,1d, and compare its start delays with and without pre-allocation.")
    private String periodic = "";

    boolean given() {
        return forecast || !periodic.isEmpty();
    }

    /** @param others the other options that were given, of which none applies */
    void run(CliContext context, OutputFormat format, String workload, OptionValidator others) {
        String option = forecast ? "--forecast" : "--periodic";
        others.note("--periodic", forecast && !periodic.isEmpty(), List.of()).checkNoneWith(option);
        TraceFile trace = TraceFile.of("--workload", workload, List.of(TraceFile.SWF));
        Printer printer = new Printer(context.out(), format);
        if (forecast) {
            BacktestTable.print(
                    printer,
                    TraceErrors.of(trace.file(), () -> LogBacktest.read(trace.file(), TraceBounds.ordinary())));
        } else {
            PeriodicSimulation.run(context, printer, trace, periodic);
        }
    }
}
