package io.surestate.cli.units;

import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.PrecisionUnits;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets the per-device performance of an accelerator model ({@code ssctl units set}). */
@Command(
        description =
                "Set the per-device performance of an accelerator model, so that jobs can request compute units or a class instead of a model.",
        footer = {
            "",
            "Replaces the model's entry. Units are integers on a scale of your choice that all models share, such as",
            "10^12 operations a second from the data sheets.",
            "",
            "Examples:",
            "  ssctl units set \"NVIDIA H100 80GB HBM3\" --fp16 989 --fp8 1979 --class training",
            "  ssctl units set MI300X --units fp16=1307 --units int8=2614 --class training,large"
        })
public final class UnitsSet extends ClusterCommand {

    @Parameters(paramLabel = "MODEL", description = "Model name, as shown by ssctl node get.")
    private String model = "";

    @Option(names = "--fp64", paramLabel = "N", description = "FP64 units per device.")
    private long fp64;

    @Option(names = "--fp32", paramLabel = "N", description = "FP32 units per device.")
    private long fp32;

    @Option(names = "--tf32", paramLabel = "N", description = "TF32 units per device.")
    private long tf32;

    @Option(names = "--bf16", paramLabel = "N", description = "BF16 units per device.")
    private long bf16;

    @Option(names = "--fp16", paramLabel = "N", description = "FP16 units per device.")
    private long fp16;

    @Option(names = "--fp8", paramLabel = "N", description = "FP8 units per device.")
    private long fp8;

    @Option(names = "--fp4", paramLabel = "N", description = "FP4 units per device.")
    private long fp4;

    @Option(names = "--int8", paramLabel = "N", description = "INT8 units per device.")
    private long int8;

    @Option(names = "--units", paramLabel = "NAME=N", description = "Units under any other name; may be repeated.")
    private Map<String, Long> others = new TreeMap<>();

    @Option(names = "--class", paramLabel = "CLASS", split = ",", description = "Classes that jobs can request.")
    private List<String> classes = List.of();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public UnitsSet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Map<String, Long> units = new TreeMap<>(others);
        new TreeMap<>(Map.of(
                        "fp64", fp64, "fp32", fp32, "tf32", tf32, "bf16", bf16, "fp16", fp16, "fp8", fp8, "fp4", fp4,
                        "int8", int8))
                .forEach((precision, amount) -> {
                    if (amount != 0) {
                        units.put(precision, amount);
                    }
                });
        if (units.isEmpty() && classes.isEmpty()) {
            throw CliException.usage(
                    "no units or class given for " + model + " (expected: --fp16 N, --units NAME=N or --class CLASS)");
        }
        AcceleratorModel.Builder accelerator =
                AcceleratorModel.newBuilder().setModel(model).addAllClasses(classes);
        units.forEach((precision, amount) -> accelerator.addUnits(
                PrecisionUnits.newBuilder().setPrecision(precision).setUnits(amount)));
        new UnitsTable(session).set(accelerator.build(), mutation.requestId());
        context.out().println(model + " set");
        return ExitCode.DONE;
    }
}
