package io.surestate.cli.job.submit;

import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.command.script.DependencyList;
import io.surestate.manifest.Quantity;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Options that say when and how often a job runs, and its labels. */
public final class SchedulingOptions {
    @Option(
            names = "--time",
            paramLabel = "LIMIT",
            description =
                    "Time limit of each attempt: 1h30m, or Slurm's MINUTES, HH:MM:SS or DAYS-HH. Default: infinite.")
    private Optional<String> time = Optional.empty();

    @Option(
            names = "--stop-grace",
            paramLabel = "DURATION",
            description =
                    "Time between SIGTERM and SIGKILL when a task is stopped, 1s to the tenant's maxStopGrace, which is 2m unless set. Default: 5s, or the node's.")
    private Optional<String> stopGrace = Optional.empty();

    @Option(
            names = "--stall-timeout",
            paramLabel = "DURATION",
            description =
                    "End an attempt in which no task makes progress for so long, 2s to 7d. Default: a stall is only reported.")
    private Optional<String> stallTimeout = Optional.empty();

    @Option(
            names = "--stall-pattern",
            paramLabel = "REGEX",
            description = "With --stall-timeout, only lines of output that match are progress. Default: all output is.")
    private Optional<String> stallPattern = Optional.empty();

    @Option(
            names = "--attempts",
            paramLabel = "N",
            description = "Run the job up to so many times if it fails or stalls. Default: 1.")
    private Optional<String> attempts = Optional.empty();

    @Option(
            names = "--not-before",
            paramLabel = "TIME",
            description =
                    "Earliest start, such as 2027-03-01T08:00, 22:00 or now+2h; local time unless it has an offset.")
    private Optional<String> notBefore = Optional.empty();

    @Option(
            names = "--min-time",
            paramLabel = "LIMIT",
            description = "Let the time limit be lowered to this, to meet the deadline or to start earlier.")
    private Optional<String> minTime = Optional.empty();

    @Option(
            names = "--domain-wait",
            paramLabel = "DURATION",
            description =
                    "Wait this long for one domain, such as a rack, before spanning more; 0s to 365d. Default: that of the class or the cluster.")
    private Optional<String> domainWait = Optional.empty();

    @Option(names = "--deadline", paramLabel = "TIME", description = "Fail the job if it cannot finish by this time.")
    private Optional<String> deadline = Optional.empty();

    @Option(names = "--after", paramLabel = "JOB", split = ",", description = "Wait until these jobs have started.")
    private List<String> after = List.of();

    @Option(
            names = "--after-ok",
            paramLabel = "JOB",
            split = ",",
            description = "Wait until these jobs have succeeded.")
    private List<String> afterOk = List.of();

    @Option(
            names = "--after-any",
            paramLabel = "JOB",
            split = ",",
            description = "Wait until these jobs have finished in any way.")
    private List<String> afterAny = List.of();

    @Option(
            names = "--dependency",
            paramLabel = "LIST",
            description =
                    "Dependencies in Slurm's form, by name or number: afterok:prepare,afternotok:17. With ? for the comma, one is enough.")
    private Optional<String> dependency = Optional.empty();

    @Option(
            names = "--array",
            paramLabel = "INDICES",
            description = "Run one copy per index, such as 0-99, or 0-99%%5 for five at a time.")
    private Optional<String> array = Optional.empty();

    @Option(
            names = "--no-requeue",
            description = "Never start the program twice: fail the job if it loses a node or is preempted.")
    private Optional<Boolean> noRequeue = Optional.empty();

    @Option(names = "--hold", description = "Keep the job pending until ssctl job release.")
    private Optional<Boolean> hold = Optional.empty();

    @Option(names = "--trusted", description = "Run only on nodes with a valid attestation verdict.")
    private Optional<Boolean> trusted = Optional.empty();

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "AI_TRAINING, HPC, INFERENCE, SERVICE or BATCH; selects the placement rules. Default: recognized from the job.")
    private Optional<String> type = Optional.empty();

    @Option(
            names = "--pool",
            paramLabel = "NAME",
            split = ",",
            description = "Only nodes of these pools; may be repeated. Default: any node.")
    private List<String> pools = List.of();

    @Option(
            names = "--imex-channel",
            paramLabel = "NAME",
            description = "Share an NVLink domain and an IMEX channel with the tenant's jobs that give this name.")
    private Optional<String> imexChannel = Optional.empty();

    @Option(
            names = "--shared-volume",
            paramLabel = "POOL:SIZE",
            description = "One volume of this fabric pool for all tasks, in $SURESTATE_POOLED_SHARED_PATH.")
    private Optional<String> sharedVolume = Optional.empty();

    @Option(
            names = "--regions",
            paramLabel = "NAME",
            split = ",",
            description = "Run in the best of these regions, or of all with any. Default: here.")
    private List<String> regions = List.of();

    @Option(
            names = "--data",
            paramLabel = "REGION=SIZE",
            description = "With --regions: the job reads so much data that lies there; may be repeated.")
    private Map<String, String> data = new TreeMap<>();

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description = "The job class that is its partition. Default: the cluster's default.")
    private Optional<String> jobClass = Optional.empty();

    @Option(
            names = "--qos",
            paramLabel = "NAME",
            description = "The job class that is its QOS. Default: your default QOS, if any.")
    private Optional<String> qos = Optional.empty();

    @Option(
            names = "--priority",
            paramLabel = "N",
            description =
                    "Higher is placed first; -1000 to the tenant's maxPriority, which is 0 unless set. Default: 0.")
    private Optional<Integer> priority = Optional.empty();

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            mapFallbackValue = "",
            description = "Set a label, by which lists can be filtered; may be repeated.")
    private Map<String, String> labels = new TreeMap<>();

    @Option(names = "--annotation", paramLabel = "KEY=VALUE", description = "Attach a note; may be repeated.")
    private Map<String, String> annotations = new TreeMap<>();

    /** Adds the options on which other sbatch options depend. */
    void addTo(SlurmOptions options) {
        time.ifPresent(text -> options.put(JobOption.TIME, text));
        array.ifPresent(text -> options.put(JobOption.ARRAY, text));
    }

    void applyTo(JobSpec.Builder spec, Submitter submitter) {
        time.map(SchedulingOptions::limitMillis).ifPresent(spec::setTimeLimitMillis);
        minTime.ifPresent(text -> spec.setMinTimeLimitMillis(Times.limitMillis("--min-time", text)));
        stopGrace.ifPresent(text -> spec.setStopGraceMillis(Times.graceMillis("--stop-grace", text)));
        stallTimeout.ifPresent(
                text -> spec.getStallBuilder().setTimeoutMillis(Times.stallMillis("--stall-timeout", text)));
        stallPattern.ifPresent(text -> spec.getStallBuilder().setPattern(text));
        attempts.ifPresent(text -> spec.getRetryBuilder().setMaxAttempts(Values.count("--attempts", text, 1)));
        notBefore.ifPresent(text -> spec.setNotBeforeMillis(Times.futureMillis("--not-before", text, submitter.now())));
        deadline.ifPresent(text -> spec.setDeadlineMillis(Times.futureMillis("--deadline", text, submitter.now())));
        array.ifPresent(text -> spec.setArray(Values.array("--array", text)));
        type.ifPresent(text -> spec.setType(Values.jobType("--type", text)).clearClassification());
        domainWait.ifPresent(text -> spec.setDomainWaitMillis(Times.domainWaitMillis("--domain-wait", text)));
        hold.ifPresent(spec::setHeld);
        noRequeue.ifPresent(spec::setNoRequeue);
        trusted.ifPresent(spec::setTrusted);
        imexChannel.ifPresent(spec::setImexChannel);
        sharedVolume.map(ResourceOptions::sharedVolume).ifPresent(spec::setSharedVolume);
        priority.ifPresent(spec::setPriority);
        jobClass.ifPresent(spec::setJobClass);
        qos.ifPresent(spec::setQos);
        if (!regions.isEmpty()) {
            spec.clearRegions().addAllRegions(regions);
        }
        data.forEach((region, size) -> spec.addDataBuilder()
                .setRegion(region)
                .setSizeBytes(ResourceOptions.quantity(Quantity::bytes, "--data", size)));
        if (!pools.isEmpty()) {
            spec.clearPools().addAllPools(pools).getGroupsBuilderList().forEach(TaskGroup.Builder::clearPools);
        }
        Dependencies dependencies = dependencies();
        if (dependency.isPresent() || !dependencies.equals(Dependencies.getDefaultInstance())) {
            spec.setDependencies(dependencies);
        }
        List<Label> allLabels = merge(spec.getLabelsList(), labels);
        List<Label> allAnnotations = merge(spec.getAnnotationsList(), annotations);
        spec.clearLabels().addAllLabels(allLabels).clearAnnotations().addAllAnnotations(allAnnotations);
    }

    public static long limitMillis(String text) {
        long millis = Times.limitMillis("--time", text);
        if (millis == 0 && !Times.isUnlimited(text)) {
            throw Values.bad("--time", text, "a duration such as 1h30m, or infinite");
        }
        return millis;
    }

    /** Parses the value of {@code --dependency}. */
    public static Dependencies dependencyList(String text) {
        Dependencies parsed = DependencyList.parse("--dependency", text);
        if (parsed.getSingleton()) {
            throw Values.bad("--dependency", "singleton", "jobs by name; only the jobs of sbatch can share one");
        }
        return parsed;
    }

    private Dependencies dependencies() {
        Dependencies listed = dependencyList(dependency.orElse(""));
        if (listed.getAny() && after.size() + afterOk.size() + afterAny.size() > 0) {
            throw Values.bad("--dependency", dependency.orElse(""), "no ? beside --after, --after-ok or --after-any");
        }
        return listed.toBuilder()
                .addAllAfter(after)
                .addAllAfterOk(afterOk)
                .addAllAfterAny(afterAny)
                .build();
    }

    private static List<Label> merge(List<Label> earlier, Map<String, String> given) {
        return Stream.concat(
                        earlier.stream().filter(label -> !given.containsKey(label.getKey())),
                        given.entrySet().stream()
                                .map(entry -> Label.newBuilder()
                                        .setKey(entry.getKey())
                                        .setValue(entry.getValue())
                                        .build()))
                .toList();
    }
}
