package io.surestate.cli.forecast;

import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.DemandLimits;
import io.surestate.api.v1.ForecastsGrpc;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.cli.simulate.ForecastPlot;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows what jobs will hold ({@code ssctl forecast}). */
@Command(
        description = "Forecast the resources that jobs will hold, and list pre-allocations for recurring jobs.",
        footer = {
            "",
            "ERROR is the forecast's mean pinball loss in the last two weeks, beside that of",
            "two fixed rules. Lower is better.",
            "",
            "Examples:",
            "  ssctl forecast --resource gpu",
            "  ssctl forecast --tenant vision --by type --hours 168 --plot demand.html"
        })
public final class ForecastShow extends ClusterCommand {
    private static final String TENANT = "tenant";
    private static final String TYPE = "type";
    private static final List<String> GROUPINGS = List.of(TENANT, TYPE, "none");

    @Option(
            names = "--resource",
            paramLabel = "NAME",
            description = "Only cpu, memory, or one kind or class of devices, such as gpu.")
    private String resource = "";

    @Option(
            names = "--by",
            split = ",",
            paramLabel = "KEY",
            description = "Split the total by tenant, type or both, comma-separated, or by none. Default: tenant.")
    private List<String> by = List.of();

    @Option(names = "--hours", paramLabel = "N", description = "Hours to forecast, 1 to 168. Default: 72.")
    private int hours = DemandLimits.HORIZON_HOURS_DEFAULT;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Write plots to a self-contained file: .html (zoomable) or .svg.")
    private String plot = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public ForecastShow(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        by.stream().filter(key -> !GROUPINGS.contains(key)).findFirst().ifPresent(key -> {
            throw CliException.usage(Names.message("--by", key, "tenant, type or none"));
        });
        Ranges.problem("--hours", hours, 1, DemandLimits.HORIZON_HOURS_MAX).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        ForecastPlot page = new ForecastPlot(plot);
        GetForecastResponse response = session.call(
                ForecastsGrpc.getGetForecastMethod(),
                GetForecastRequest.newBuilder()
                        .setTenant(session.tenant())
                        .setResource(resource)
                        .setHours(hours)
                        .setByTenant(by.isEmpty() || by.contains(TENANT))
                        .setByType(by.contains(TYPE))
                        .build());
        if (response.getForecastsCount() > 0) {
            page.write(response, ForecastView::title);
        } else if (!plot.isEmpty()) {
            context.err().println("ssctl: warning: " + plot + " was not written, since there is no forecast");
        }
        printer(output).one(Resource.of("forecast", response), () -> ForecastView.of(response));
        return ExitCode.DONE;
    }
}
