package io.surestate.cli.watch;

import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchRequest;
import io.surestate.cli.resource.KindName;
import io.surestate.client.WatchBatch;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.SelectorOption;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Watches changes until interrupted ({@code ssctl watch}). */
@Command(
        description =
                "Watch changes until interrupted; none is skipped across leader changes. Fails if a restart of all servers drops any.",
        footer = {
            "",
            "Examples:",
            "  ssctl watch                               everything from now on",
            "  ssctl watch --nodes --holds --list        nodes and holds: current state, then changes",
            "  ssctl watch --job count-up -o json        one job, as JSON lines"
        })
public final class WatchChanges extends ClusterCommand {

    @Option(
            names = "--jobs",
            description =
                    "Watch jobs with their tasks and events. Without a selection, jobs, nodes, allocations and holds are watched.")
    private boolean jobs;

    @Option(names = "--nodes", description = "Watch nodes.")
    private boolean nodes;

    @Option(names = "--allocations", description = "Watch allocations.")
    private boolean allocations;

    @Option(names = "--holds", description = "Watch holds.")
    private boolean holds;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description = "Watch the objects of a kind that ssctl get shows, such as tenant.")
    private List<String> kinds = new ArrayList<>();

    @Option(names = "--job", paramLabel = "JOB", description = "Only this job; name, uid or number.")
    private String job = "";

    @Option(names = "--node", paramLabel = "NODE", description = "Only this node and what is on it.")
    private String node = "";

    @Option(
            names = "--from",
            paramLabel = "REVISION",
            description = "Start after this revision, if it has not been compacted. Default: now.")
    private long from;

    @Option(names = "--list", description = "List the current state first.")
    private boolean list;

    @Option(names = "--stale", description = "Watch what one server has, however old; works without a quorum.")
    private boolean stale;

    @Mixin
    private final SelectorOption selector = new SelectorOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public WatchChanges(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (list && from != 0) {
            throw CliException.usage("--from: " + from + " (expected: not with --list)");
        }
        EventText text = new EventText();
        Printer printer = printer(output);
        WatchLoop watchLoop = new WatchLoop(context, session);
        watchLoop.each(request(session), batch -> {
            long timestampMillis = batch.timeMillis() == 0 ? 0 : batch.timeMillis() + watchLoop.wallOffsetMillis();
            for (WatchEvent event : batch.events()) {
                EventText.Description description = text.of(event);
                printer.next(
                        document(batch, timestampMillis, event, description),
                        () -> line(batch, timestampMillis, description));
            }
        });
        return ExitCode.DONE;
    }

    private WatchRequest request(Session session) {
        WatchFilter.Builder filter = WatchFilter.newBuilder()
                .setJobs(jobs)
                .setNodes(nodes)
                .setAllocations(allocations)
                .setHolds(holds)
                .addAllResourceKinds(kinds.stream().map(KindName::of).toList())
                .addAllLabelSelector(selector.conditions())
                .setTenant(session.tenant())
                .setNode(node);
        if (!job.isEmpty()) {
            GetJobRequest named = GetJobRequest.newBuilder()
                    .setTenant(session.tenant())
                    .setJob(job)
                    .setRead(stale ? ReadOptions.newBuilder().setStale(true) : ReadOptions.newBuilder())
                    .build();
            filter.setJobUid(
                    session.call(JobsGrpc.getGetJobMethod(), named).getJob().getUid());
        }
        return WatchRequest.newBuilder()
                .setFilter(filter)
                .setFromRevision(from)
                .setInitialList(list)
                .setStale(stale)
                .build();
    }

    private static String line(WatchBatch batch, long timestampMillis, EventText.Description description) {
        String time = timestampMillis == 0 ? "" : Ages.clock(timestampMillis);
        return String.format(
                        "%-12s  %-8s  %-5s  %-32s  %s",
                        time, batch.revision(), description.kind(), description.name(), description.what())
                .stripTrailing();
    }

    private static Resource document(
            WatchBatch batch, long timestampMillis, WatchEvent event, EventText.Description description) {
        return new Resource(description.name(), (writer, out) -> {
            out.writeStringField("revision", Long.toString(batch.revision()));
            if (timestampMillis != 0) {
                out.writeStringField(
                        "time", Instant.ofEpochMilli(timestampMillis).toString());
            }
            out.writeBooleanField("initial", batch.kind() != WatchBatch.Kind.CHANGES);
            writer.fields(event, out);
        });
    }
}
