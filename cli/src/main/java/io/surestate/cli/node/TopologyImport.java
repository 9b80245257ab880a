package io.surestate.cli.node;

import io.surestate.api.Names;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.HardwareFile;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.manifest.hardware.Hardware;
import io.surestate.manifest.hardware.HardwareFormat;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Imports hardware from a file ({@code ssctl topology import}). */
@Command(
        description =
                "Import hardware from a file: nodes, devices, links with one-way bandwidth, NUMA nodes and topology domains.",
        footer = {
            "",
            "Formats:",
            "  nvidia-smi-xml    nvidia-smi -q -x",
            "  nvidia-smi-topo   nvidia-smi topo -m",
            "  rocm-smi-topo     rocm-smi --showtopo",
            "  rocm-smi-json     rocm-smi --json with product name, unique id, bus and memory",
            "  npu-smi-info      npu-smi info",
            "  npu-smi-topo      npu-smi info -t topo",
            "  nccl-xml          the topology that NCCL_TOPO_DUMP_FILE and RCCL write",
            "  hwloc-xml         lstopo --of xml",
            "  slurm             topology.conf, and the NodeName lines of slurm.conf",
            "  surestate         nodes as 'ssctl node list -o yaml' shows them, or by compute_units",
            "",
            "Notes on standard error list derived or missing values. Without --dry-run the nodes are registered as planned nodes, which "
                    + "are not schedulable; an agent of the same name replaces a planned node.",
            "",
            "Examples:",
            "  ssctl topology import --format nvidia-smi-xml gpus.xml --dry-run",
            "  nvidia-smi topo -m | ssctl topology import --format nvidia-smi-topo - --model 'NVIDIA H200' --dry-run -o json",
            "  ssctl topology import --format slurm topology.conf"
        })
public final class TopologyImport implements Callable<Integer> {
    private final CliContext context;
    private final Connection connection;

    @Parameters(paramLabel = "FILE", description = "File to import; - = standard input.")
    private String file = "";

    @Option(names = "--format", paramLabel = "FORMAT", required = true, description = "File format; see below.")
    private String format = "";

    @Option(
            names = "--name",
            paramLabel = "NODE",
            description = "Node name for a single-node file. Default: the name in the file, else the file name.")
    private String name = "";

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description = "Device model, if the file omits it; determines link bandwidth.")
    private String model = "";

    @Option(names = "--dry-run", description = "Show the result without registering it; needs no server.")
    private boolean dryRun;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public TopologyImport(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        HardwareFormat known = HardwareFormat.of(format)
                .orElseThrow(() -> CliException.usage(
                        Names.message("--format", format, "one of " + String.join(", ", HardwareFormat.words()))));
        Hardware read = new HardwareFile(file, known, model, name).read(context.in());
        if (dryRun) {
            HardwareView.show(context, output.format(), read);
            return ExitCode.DONE;
        }
        try (Session session = connection.open()) {
            HardwareView.show(context, output.format(), PlannedNodes.register(session, read, mutation.requestId()));
        }
        return ExitCode.DONE;
    }
}
