package io.surestate.slurm.job;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.HostRanges;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NodeSpec;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.DeviceNames;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.SlurmTimes;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.ScontrolOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the lines of {@code scontrol show job}. */
public final class JobDetails {
    private static final String NOT_SET = "N/A";

    private final Columns<JobRecord> columns;
    private final boolean perNode;

    public JobDetails(SlurmOptions options, SlurmTimes times, long nowMillis) {
        this.columns = JobColumns.ofAccounting(options, times, nowMillis);
        this.perNode = options.has(ScontrolOption.DETAILS);
        addIdentity();
        addTimes(times);
        addRequests();
    }

    public List<String> lines(JobRecord row) {
        boolean throttled = row.job().getSpec().getArray().getMaxRunning() > 0;
        String array = row.index().isEmpty() ? "" : "ArrayJobId ArrayTaskId " + (throttled ? "ArrayTaskThrottle " : "");
        boolean isComponent = RequestColumns.isHeterogeneous(row);
        Stream<String> before = Stream.of(
                "JobId " + array + (isComponent ? "HetJobId HetJobOffset " : "") + "JobName",
                "UserId GroupId SurestateName",
                "Priority Nice Account QOS",
                "JobState Reason Dependency",
                "Requeue Restarts BatchFlag ExitCode",
                "RunTime TimeLimit TimeMin",
                "SubmitTime EligibleTime",
                "StartTime EndTime Deadline",
                "Partition",
                "ReqNodeList ExcNodeList",
                "NodeList",
                "BatchHost",
                "NumNodes NumCPUs NumTasks CPUs/Task",
                "TRES",
                "NtasksPerN:B:S:C");
        Stream<String> after = Stream.of(
                "MinCPUsNode " + memoryKey(row) + " MinTmpDiskNode",
                "Features",
                "OverSubscribe Contiguous Licenses",
                "Command",
                "WorkDir",
                "Comment",
                "StdErr",
                "StdIn",
                "StdOut",
                "TresPerNode");
        return Stream.of(
                        before.map(keys -> columns.pairs(keys, row)),
                        perNode ? nodeLines(row) : Stream.<String>empty(),
                        after.map(keys -> columns.pairs(keys, row)),
                        switches(row))
                .flatMap(part -> part)
                .toList();
    }

    private static Stream<String> switches(JobRecord row) {
        return Stream.of(row.job().getSpec())
                .filter(spec -> spec.getMaxDomains() > 0)
                .map(spec -> "Switches=" + spec.getMaxDomains() + "@"
                        + SlurmText.duration(row.cluster().switchWaitMillis(spec)));
    }

    private String memoryKey(JobRecord row) {
        return option(row, JobOption.MEM_PER_CPU).isEmpty() ? "MinMemoryNode" : "MinMemoryCPU";
    }

    private void addIdentity() {
        columns.add("JobId", "", JobRecord::number);
        columns.add("HetJobId", "", JobRecord::number);
        columns.add("HetJobOffset", "", row -> row.component().orElse(0));
        columns.add(
                "ArrayTaskThrottle", "", row -> row.job().getSpec().getArray().getMaxRunning());
        columns.add(
                "UserId",
                "",
                row -> row.user()
                        + SubmitterIds.of(row.group())
                                .map(ids -> "(" + ids.uid() + ")")
                                .orElse(""));
        columns.add(
                "GroupId",
                "",
                row -> SubmitterIds.of(row.group())
                        .map(ids -> Long.toString(ids.gid()))
                        .orElse(NOT_SET));
        columns.add("JobState", "", JobRecord::shownState);
        columns.add(
                "Requeue",
                "",
                row -> flag(
                        row,
                        !BatchSupervisor.forbidsRequeue(row.group())
                                && !row.job().getSpec().getNoRequeue()));
        columns.add("BatchFlag", "", row -> flag(row, !BatchSupervisor.isAttached(row.group())));
        columns.add(
                "StdIn",
                "",
                row -> row.job().getRedacted()
                        ? NOT_SET
                        : BatchSupervisor.input(row.group()).orElse("/dev/null"));
    }

    /** The command of another user's job is hidden. */
    private static String flag(JobRecord row, boolean set) {
        if (row.job().getRedacted()) {
            return NOT_SET;
        }
        return set ? "1" : "0";
    }

    private void addTimes(SlurmTimes times) {
        columns.add("TimeMin", "", row -> {
            long millis = row.job().getSpec().getMinTimeLimitMillis();
            return millis == 0 ? NOT_SET : SlurmText.duration(millis);
        });
        columns.add("Deadline", "", row -> times.at(row.job().getSpec().getDeadlineMillis(), NOT_SET));
    }

    private void addRequests() {
        columns.add("ReqNodeList", "", row -> SlurmText.orNull(requiredNodes(row)));
        columns.add(
                "ExcNodeList",
                "",
                row -> SlurmText.orNull(columns.get("ExcNodes").raw(row)));
        columns.add("CPUs/Task", "", row -> option(row, JobOption.CPUS_PER_TASK).orElseGet(() -> cpusPerTask(row)));
        columns.add(
                "NtasksPerN:B:S:C",
                "",
                row -> option(row, JobOption.NTASKS_PER_NODE).orElse("0") + ":0:*:*");
        columns.add(
                "MinCPUsNode",
                "",
                row -> option(row, JobOption.MINCPUS)
                        .orElseGet(() -> columns.get("MinCPUs").text(row)));
        columns.add("MinMemoryCPU", "", row -> size(row, JobOption.MEM_PER_CPU).orElse("0"));
        columns.add("MinTmpDiskNode", "", columns.get("MinTmpDisk").value());
        Function<JobRecord, Object> allocated = columns.get("MinMemoryNode").value();
        columns.add(
                "MinMemoryNode",
                "",
                row -> size(row, JobOption.MEM).map(Object.class::cast).orElseGet(() -> allocated.apply(row)));
        columns.add("Contiguous", "", row -> option(row, JobOption.CONTIGUOUS).isPresent() ? 1 : 0);
    }

    private static String cpusPerTask(JobRecord row) {
        return SbatchJob.annotation(row.job(), SbatchJob.TASKS).isPresent()
                ? "1"
                : Long.toString(SlurmText.cpus(row.group().getResources().getCpuMillicores()));
    }

    private static String requiredNodes(JobRecord row) {
        return HostRanges.of(row.group().getNodeSelectorList().stream()
                .filter(condition -> condition.startsWith("name="))
                .flatMap(condition -> Stream.of(condition.split("\\|", -1)))
                .map(term -> term.replaceFirst("^name=", ""))
                .toList());
    }

    /** Returns an option of the submission, as sbatch has recorded it. */
    private static Optional<String> option(JobRecord row, Option option) {
        return SbatchJob.annotation(row.job(), "slurm/" + option);
    }

    private static Optional<String> size(JobRecord row, Option option) {
        return option(row, option)
                .filter(mebibytes -> mebibytes.matches("[0-9]{1,12}"))
                .map(mebibytes -> SlurmText.size(Long.parseLong(mebibytes) * Values.MEBIBYTE));
    }

    private Stream<String> nodeLines(JobRecord row) {
        if (row.state() != SlurmState.RUNNING && row.state() != SlurmState.COMPLETING) {
            return Stream.empty();
        }
        Map<String, List<Claim>> claims = new LinkedHashMap<>();
        row.allocations().stream()
                .filter(held -> held.getState() != AllocationState.ALLOCATION_STATE_RELEASED)
                .forEach(held -> claims.computeIfAbsent(held.getNode(), absent -> new ArrayList<>())
                        .add(held.getClaim()));
        return Stream.concat(
                Stream.of("JOB_GRES="
                        + SlurmText.orNull(devices(claims, row.cluster().hardware()))),
                claims.entrySet().stream().map(node -> nodeLine(node.getKey(), node.getValue(), row)));
    }

    /** Counts the devices of all nodes by model, as in {@code gpu:h100:8}. */
    private static String devices(Map<String, List<Claim>> claims, Map<String, NodeSpec> hardware) {
        Map<String, Integer> counts = new TreeMap<>();
        claims.forEach((node, held) ->
                hardware.getOrDefault(node, NodeSpec.getDefaultInstance()).getDevicesList().stream()
                        .filter(device -> held.stream()
                                .flatMap(claim -> claim.getDevicesList().stream())
                                .anyMatch(share -> share.getOrdinal() == device.getOrdinal()))
                        .forEach(device -> counts.merge(DeviceNames.of(device), 1, Integer::sum)));
        return counts.entrySet().stream()
                .map(count -> count.getKey() + ":" + count.getValue())
                .collect(Collectors.joining(","));
    }

    private static String nodeLine(String node, List<Claim> claims, JobRecord row) {
        List<Integer> cores = claims.stream()
                .flatMap(claim -> claim.getCoresList().stream())
                .map(CoreShare::getCoreId)
                .toList();
        Map<DeviceKind, List<Integer>> devices = claims.stream()
                .flatMap(claim -> claim.getDevicesList().stream())
                .map(DeviceShare::getOrdinal)
                .distinct()
                .collect(Collectors.groupingBy(
                        ordinal -> DeviceNames.kind(
                                row.cluster().hardware().getOrDefault(node, NodeSpec.getDefaultInstance()), ordinal),
                        TreeMap::new,
                        Collectors.toList()));
        return "  Nodes=" + node + " CPU_IDs=" + ranges(cores) + " Mem="
                + claims.stream().mapToLong(Claim::getMemoryBytes).sum() / Values.MEBIBYTE + " GRES="
                + devices.entrySet().stream()
                        .map(kind -> DeviceNames.of(kind.getKey()) + ":"
                                + kind.getValue().size() + "(IDX:" + ranges(kind.getValue()) + ")")
                        .collect(Collectors.joining(","));
    }

    /** Formats numbers as ranges, such as {@code 0-3,8}. */
    private static String ranges(List<Integer> numbers) {
        return HostRanges.of(numbers.stream()
                        .sorted()
                        .distinct()
                        .map(number -> "n" + number)
                        .toList())
                .replaceAll("[n\\[\\]]", "");
    }
}
