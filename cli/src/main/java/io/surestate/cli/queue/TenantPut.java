package io.surestate.cli.queue;

import io.surestate.api.v1.PutTenantRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.AutoSizeText;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates or changes a tenant ({@code ssctl tenant create} and {@code set}). */
public abstract class TenantPut extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "Tenant name, as jobs and tokens use it.")
    private String name = "";

    @Option(
            names = "--parent",
            paramLabel = "TENANT",
            description = "Parent tenant; \"\" = none. A new tenant has none.")
    private Optional<String> parent = Optional.empty();

    @Option(
            names = "--weight",
            paramLabel = "N",
            description = "Fair share relative to its siblings, at least 1. A new tenant has 1.")
    private Optional<Long> weight = Optional.empty();

    @Option(
            names = "--guaranteed",
            paramLabel = "QUOTA",
            description =
                    "The whole guaranteed quota, such as gpu=64,cpu=512,memory=4Ti, or none. Devices go by kind or by a class of ssctl units. What is unused is lent, and reclaimed by preemption.")
    private Optional<String> guaranteed = Optional.empty();

    @Option(
            names = "--max",
            paramLabel = "QUOTA",
            description = "The whole maximum quota, in the same form. Resources that it does not name are unlimited.")
    private Optional<String> max = Optional.empty();

    @Option(
            names = "--preempt-lower-priority",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Let its jobs preempt its jobs of lower priority. Off in a new tenant.")
    private Optional<Boolean> preempt = Optional.empty();

    @Option(
            names = "--idle-policy",
            paramLabel = "POLICY",
            description =
                    "When to warn and cancel jobs that do not use their devices, such as warn=30m,cancel=2h or warn=30m; inherit for the policy of the parent, if any.")
    private Optional<String> idlePolicy = Optional.empty();

    @Option(
            names = "--preallocate",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Keep nodes free ahead of its recurring jobs, within its guarantee. Off in a new tenant.")
    private Optional<Boolean> preallocate = Optional.empty();

    @Option(
            names = "--auto-size",
            paramLabel = "AMOUNTS",
            description =
                    "Give its jobs what jobs of their kind have needed, up to their requests: any of memory,cpu,share; none; or inherit.")
    private Optional<String> autoSize = Optional.empty();

    @Mixin
    private final LimitOptions limits = new LimitOptions();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    private final boolean create;

    private TenantPut(CliContext context, Connection connection, boolean create) {
        super(context, connection);
        this.create = create;
    }

    @Override
    protected int execute(Session session) {
        TenantUpdate.Builder update = TenantUpdate.newBuilder();
        parent.ifPresent(update::setParent);
        weight.ifPresent(update::setWeight);
        guaranteed.map(text -> QuotaText.parse("--guaranteed", text)).ifPresent(update::setGuaranteed);
        max.map(text -> QuotaText.parse("--max", text)).ifPresent(update::setMax);
        preempt.ifPresent(update::setPreemptLowerPriority);
        idlePolicy.map(IdlePolicyText::parse).ifPresent(update::setIdlePolicy);
        preallocate.ifPresent(update::setPreallocate);
        autoSize.ifPresent(text -> update.getAutoSizeBuilder()
                .addAllAmounts(
                        text.equals("inherit")
                                ? List.of()
                                : AutoSizeText.parse("--auto-size", text, "none, or inherit")));
        limits.addTo(update);
        if (!create && update.build().equals(TenantUpdate.getDefaultInstance())) {
            throw CliException.usage(
                    "options: none (expected: --parent, --weight, --guaranteed, --max, --preempt-lower-priority, --preallocate, --auto-size, --idle-policy or a limit)");
        }
        session.call(
                create ? SchedulingGrpc.getCreateTenantMethod() : SchedulingGrpc.getUpdateTenantMethod(),
                PutTenantRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setTenant(update.setName(name))
                        .build());
        context.out().println("tenant " + name + (create ? " created" : " changed"));
        return ExitCode.DONE;
    }

    /** {@code ssctl tenant create}. */
    @Command(
            description = "Create a tenant with a weight, quotas and limits.",
            footer = {
                "",
                "Examples:",
                "  ssctl tenant create research --weight 3 --guaranteed gpu=64",
                "  ssctl tenant create vision --parent research --guaranteed gpu=16 --max gpu=48"
            })
    public static final class Create extends TenantPut {
        public Create(CliContext context, Connection connection) {
            super(context, connection, true);
        }
    }

    /** {@code ssctl tenant set}. */
    @Command(
            description = "Change a tenant. What is not given stays. Lowering a maximum stops no job.",
            footer = {
                "",
                "Examples:",
                "  ssctl tenant set vision --weight 2 --max none",
                "  ssctl tenant set vision --max-pending-jobs 5000 --max-priority 10 --max-time 2d"
            })
    public static final class Update extends TenantPut {
        public Update(CliContext context, Connection connection) {
            super(context, connection, false);
        }
    }
}
