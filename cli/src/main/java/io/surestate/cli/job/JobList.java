package io.surestate.cli.job;

import io.surestate.api.JobFilters;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListLiveUsageRequest;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchRequest;
import io.surestate.cli.watch.WatchLoop;
import io.surestate.cli.watch.WatchOption;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.SelectorOption;
import io.surestate.command.input.Values;
import io.surestate.command.job.JobPages;
import io.surestate.command.job.LiveUsages;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HostList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists active jobs ({@code ssctl job list}). */
@Command(
        description = "List active jobs, oldest first.",
        footer = {
            "",
            "Examples:",
            "  ssctl job list",
            "  ssctl job list --all -o json",
            "  ssctl job list --phase pending -o name",
            "  ssctl job list --owner alice --since 1d",
            "  ssctl job list --idle=30m",
            "  ssctl job list -w                         the list, then a line for each change"
        })
public final class JobList extends ClusterCommand {
    @Option(names = "--all", description = "Include finished jobs, newest first after the active ones.")
    private boolean all;

    @Option(
            names = "--phase",
            split = ",",
            paramLabel = "PHASE",
            description = "Only jobs in these phases, such as pending,running.")
    private List<String> phases = List.of();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only jobs whose names begin with this.")
    private String prefix = "";

    @Option(names = "--owner", paramLabel = "NAME", description = "Only jobs of these principals, separated by commas.")
    private List<String> owners = List.of();

    @Option(
            names = "--class",
            paramLabel = "CLASS",
            description = "Only jobs in these partitions, separated by commas.")
    private List<String> classes = List.of();

    @Option(
            names = "--node",
            paramLabel = "NODES",
            description = "Only jobs that have had a task on these nodes, such as gpu[01-04],cpu7.")
    private List<String> nodes = List.of();

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "Include the jobs that have finished in this much time before now.")
    private Optional<String> since = Optional.empty();

    @Option(
            names = "--idle",
            arity = "0..1",
            fallbackValue = "1m",
            paramLabel = "DURATION",
            description = "Only jobs that hold devices and have not used them for so long; 1m if no duration is given.")
    private Optional<String> idle = Optional.empty();

    @Mixin
    private final SelectorOption selector = new SelectorOption();

    @Mixin
    private final WatchOption watch = new WatchOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public JobList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        context.caller().awaitTurn();
        JobFilter.Builder filter =
                JobFilter.newBuilder().setNamePrefix(prefix).addAllLabelSelector(selector.conditions());
        phases.forEach(phase -> filter.addPhases(phase(phase)));
        filter.setTenant(session.tenant())
                .addAllOwners(names("--owner", owners))
                .addAllPartitions(names("--class", classes))
                .addAllNodes(
                        nodes.stream().flatMap(list -> hosts(list).stream()).toList());
        if (!nodes.isEmpty() && watch.enabled()) {
            throw CliException.usage("--node: with --watch (expected: one of them)");
        }
        since.map(text -> Durations.of("--since", text).toMillis()).ifPresent(age -> {
            filter.setStartMillis(Math.max(0, Ages.of(session.status()).nowMillis() - age));
            all = true;
        });
        Printer printer = printer(output);
        if (idle.isPresent()) {
            printIdle(session, filter, Durations.of("--idle", idle.get()), printer);
        } else if (watch.enabled()) {
            follow(session, list(session, filter.build(), all), filter.build(), printer);
        } else if (output.format() == OutputFormat.TABLE || output.format() == OutputFormat.NAME) {
            printEachPage(session, filter.build(), printer);
        } else {
            printer.many("jobs", resources(list(session, filter.build(), all).jobs()), () -> "");
        }
        return ExitCode.DONE;
    }

    private static List<String> names(String option, List<String> lists) {
        List<String> names =
                lists.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
        if (names.contains("")) {
            throw Values.bad(option, String.join(",", lists), "names separated by commas");
        }
        return names;
    }

    private static List<String> hosts(String list) {
        try {
            return HostList.expand(list);
        } catch (HardwareException malformed) {
            throw Values.bad("--node", list, "names such as gpu[01-04],cpu7");
        }
    }

    private void printIdle(Session session, JobFilter.Builder filter, Duration least, Printer printer) {
        if (all || watch.enabled() || !phases.isEmpty()) {
            throw CliException.usage("--idle: with --all, --since, --phase or --watch (expected: none of them)");
        }
        Map<String, LiveJobUsage> idleJobs = new HashMap<>();
        LiveUsages.list(
                        session,
                        ListLiveUsageRequest.newBuilder()
                                .setTenant(session.tenant())
                                .setIdleMillis(Math.max(1, least.toMillis())))
                .forEach(job -> idleJobs.put(job.getUid(), job));
        List<Resource> resources = new ArrayList<>();
        List<LiveJobUsage> shown = new ArrayList<>();
        for (JobRow row : list(
                        session, filter.addPhases(JobPhase.JOB_PHASE_RUNNING).build(), false)
                .jobs()) {
            Optional.ofNullable(idleJobs.get(row.job().getUid())).ifPresent(usage -> {
                shown.add(usage);
                resources.add(row.resource(usage.getUsage()));
            });
        }
        if (shown.isEmpty() && output.format() == OutputFormat.TABLE) {
            context.err().println("No job is known to have been idle for " + Ages.length(least.toMillis()) + ".");
        } else {
            printer.many("jobs", resources, () -> LiveUsages.jobs(shown));
        }
    }

    private void printEachPage(Session session, JobFilter filter, Printer printer) {
        JobTable table = new JobTable();
        boolean none = true;
        for (ListJobsResponse page : pages(session, filter, all, true)) {
            List<JobRow> jobs = rows(page);
            if (!jobs.isEmpty()) {
                none = false;
                printer.many("jobs", resources(jobs), () -> table.page(jobs, Ages.of(session.status())));
            }
            session.forgetReplies();
            if (context.out().checkError()) {
                // Still exit code 0: scripts pipe lists into head and grep -q.
                break;
            }
        }
        if (none && output.format() == OutputFormat.TABLE) {
            context.err().println(all ? "No jobs." : "No active jobs; --all shows finished ones.");
        }
    }

    private static List<Resource> resources(List<JobRow> jobs) {
        return jobs.stream().map(JobRow::resource).toList();
    }

    /** Jobs as of a revision. */
    private record Listed(List<JobRow> jobs, long revision) {}

    private static Listed list(Session session, JobFilter filter, boolean finished) {
        List<JobRow> jobs = new ArrayList<>();
        long revision = 0;
        for (ListJobsResponse page : pages(session, filter, finished, false)) {
            jobs.addAll(rows(page));
            revision = page.getRevision();
        }
        return new Listed(jobs, revision);
    }

    private static JobPages pages(Session session, JobFilter filter, boolean finished, boolean summary) {
        return new JobPages(
                session,
                ListJobsRequest.newBuilder()
                        .setFilter(filter)
                        .setIncludeFinished(finished)
                        .setSummary(summary)
                        .setBrief(summary)
                        .build());
    }

    private static List<JobRow> rows(ListJobsResponse page) {
        List<JobRow> jobs = new ArrayList<>();
        for (int i = 0; i < page.getJobsCount(); i++) {
            jobs.add(new JobRow(page.getJobs(i), page.getNodeStates(i)));
        }
        return jobs;
    }

    private void follow(Session session, Listed listed, JobFilter filter, Printer printer) {
        JobTable table = new JobTable();
        if (output.format() == OutputFormat.TABLE) {
            context.out().print(table.page(listed.jobs(), Ages.of(session.status())));
            context.out().flush();
        } else {
            listed.jobs().forEach(row -> printer.next(row.resource(), row.job()::getName));
        }
        // Nodes have no tenant, so a tenant filter would drop their events.
        WatchFilter jobs = WatchFilter.newBuilder()
                .setJobs(true)
                .setNodes(true)
                .setJobSummaries(output.format() == OutputFormat.TABLE && filter.getPartitionsCount() == 0)
                .setTenant(filter.getTenant())
                .build();

        WatchRequest request = WatchRequest.newBuilder()
                .setFromRevision(listed.revision())
                .setFilter(jobs)
                .build();
        WatchLoop watchLoop = new WatchLoop(context, session);
        JobChanges changes = new JobChanges(
                listed.jobs(),
                () -> watchLoop.retry(() -> list(session, filter, false)).jobs());
        watchLoop.each(request, batch -> {
            Ages ages = new Ages(batch.timeMillis(), watchLoop.wallOffsetMillis());
            changes.after(batch.events(), JobFilters.of(filter))
                    .forEach(row -> printer.next(row.resource(), () -> table.line(row, ages)));
        });
    }

    private static JobPhase phase(String text) {
        String name = "JOB_PHASE_" + text.toUpperCase(Locale.ROOT);
        return Arrays.stream(JobPhase.values())
                .filter(phase -> phase.name().equals(name) && phase != JobPhase.JOB_PHASE_UNSPECIFIED)
                .findFirst()
                .orElseThrow(() -> CliException.usage("--phase: " + text
                        + " (expected: pending, nominated, running, restarting, failing, cancelling,"
                        + " succeeded, failed, cancelled)"));
    }
}
