package io.surestate.cli.simulate;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import java.util.List;
import java.util.OptionalInt;
import picocli.CommandLine.Option;

/** Options of replays of jobs that queue for processors or GPUs. */
final class QueueOptions {
    private static final String SEQUENCES = "10x1024";
    private static final List<String> BACKFILL_DEFAULT = List.of("easy");
    private static final String GPU_TYPE_DEFAULT = "v100";

    @Option(
            names = "--procs",
            paramLabel = "N",
            description = "swf: number of processors; default: from the log's header. philly, gavel: number of GPUs.")
    private String procs = "";

    @Option(
            names = "--backfill",
            split = ",",
            paramLabel = "RULE",
            description =
                    "Backfill policy: none, strict (jobs that end before the head of the queue starts), easy (jobs that do not "
                            + "delay the head), easy-sjbf (shortest first), easy++ (predicts from the user's last two run times). Comma-separated. "
                            + "Default: easy.")
    private List<String> backfill = List.of();

    @Option(
            names = "--sequences",
            paramLabel = "NxLENGTH",
            description =
                    "swf: replay the ten published sequences of 1,024 jobs, each on an empty machine, instead of the whole log: 10x1024.")
    private String sequences = "";

    @Option(names = "--oracle-runtimes", description = "swf: use each job's actual run time as its requested time.")
    private boolean oracle;

    @Option(
            names = "--jitter",
            paramLabel = "SEED",
            description =
                    "Delay each submission by a random 0 to 59 seconds. FROM-TO: run once per seed and show the mean.")
    private String jitter = "";

    @Option(
            names = "--events",
            paramLabel = "ORDER",
            description =
                    "Order of simultaneous events: together (completions, submissions, one pass), each (submissions, completions, one pass per event), "
                            + "expire-first (like each, but jobs at their time limit free their resources first). Default: together; for sequences: each.")
    private String events = "";

    @Option(
            names = "--gpu-type",
            paramLabel = "TYPE",
            description = "gavel: the type of all GPUs; run times differ between types. Default: v100.")
    private String gpuType = "";

    @Option(
            names = "--throughputs",
            paramLabel = "FILE",
            description =
                    "gavel: file of measured steps per second. Default: simulation_throughputs.json beside the trace.")
    private String throughputs = "";

    OptionalInt procs() {
        if (procs.isEmpty()) {
            return OptionalInt.empty();
        }
        try {
            int number = Integer.parseInt(procs);
            if (number >= 1) {
                return OptionalInt.of(number);
            }
        } catch (NumberFormatException notANumber) {
            throw CliException.usage(Names.message("--procs", procs, "a number from 1 to " + Integer.MAX_VALUE));
        }
        throw CliException.usage(Names.message("--procs", procs, "a number from 1 to " + Integer.MAX_VALUE));
    }

    List<String> backfill() {
        return backfill.isEmpty() ? BACKFILL_DEFAULT : List.copyOf(backfill);
    }

    boolean sequences() {
        if (sequences.isEmpty() || sequences.equals(SEQUENCES)) {
            return !sequences.isEmpty();
        }
        throw CliException.usage(Names.message("--sequences", sequences, SEQUENCES));
    }

    boolean oracle() {
        return oracle;
    }

    /** Returns the jitter seeds; empty without jitter. */
    List<Long> jitterSeeds() {
        return jitter.isEmpty() ? List.of() : SeedRange.of("--jitter", jitter);
    }

    String events() {
        return events;
    }

    String gpuType() {
        return gpuType.isEmpty() ? GPU_TYPE_DEFAULT : gpuType;
    }

    String throughputs() {
        return throughputs;
    }

    /** Records the given options for validation. */
    void note(OptionValidator uses) {
        uses.note("--procs", !procs.isEmpty(), TraceFile.QUEUE_FORMATS)
                .note("--backfill", !backfill.isEmpty(), TraceFile.BACKFILL_FORMATS)
                .note("--sequences", !sequences.isEmpty(), List.of(TraceFile.SWF))
                .note("--oracle-runtimes", oracle, List.of(TraceFile.SWF))
                .note("--jitter", !jitter.isEmpty(), TraceFile.QUEUE_FORMATS)
                .note("--events", !events.isEmpty(), TraceFile.QUEUE_FORMATS)
                .note("--gpu-type", !gpuType.isEmpty(), List.of(TraceFile.GAVEL))
                .note("--throughputs", !throughputs.isEmpty(), List.of(TraceFile.GAVEL));
    }
}
