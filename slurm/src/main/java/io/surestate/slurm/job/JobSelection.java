package io.surestate.slurm.job;

import io.surestate.api.IndexSet;
import io.surestate.api.JobNumbers;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.CancelledElements;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.command.job.JobIds;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.format.SlurmConfig;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Selects jobs by the ids and filters that squeue, sacct, scancel and scontrol share. */
public final class JobSelection {
    private static final Pattern ELEMENTS = Pattern.compile("([0-9]+)_\\[([0-9,:-]+)(?:%[0-9]+)?]");
    /** This matches a number with an optional index or component, and an optional step. */
    private static final Pattern SLURM_ID = Pattern.compile("[0-9]+([_+][0-9]+)?(\\.\\w+)?");

    private final ClusterQueries cluster;
    private final SlurmOptions options;
    private final OptionFilter filter;
    private final List<String> incompleteArrays = new ArrayList<>();
    private final List<String> unknown = new ArrayList<>();

    public JobSelection(ClusterQueries cluster, SlurmOptions options) {
        this.cluster = cluster;
        this.options = options;
        this.filter = new OptionFilter(cluster, options);
    }

    public OptionFilter filter() {
        return filter;
    }

    /** Splits lists of ids, expands {@code 17_[1-3]} and drops {@code .batch}. */
    public static List<String> ids(List<String> words) {
        return idsWithSteps(words).stream()
                .map(id -> id.replaceFirst("\\.batch$", ""))
                .distinct()
                .toList();
    }

    public static List<String> idsWithSteps(List<String> words) {
        return words.stream()
                .map(word -> ELEMENTS.matcher(word)
                        .replaceAll(array -> indices(array.group(2))
                                .mapToObj(index -> array.group(1) + "_" + index)
                                .collect(Collectors.joining(","))))
                .flatMap(word -> Values.list(word).stream())
                .map(id -> id.replaceFirst("_\\*$", ""))
                .distinct()
                .toList();
    }

    private static IntStream indices(String text) {
        try {
            return text.isEmpty() ? IntStream.empty() : IndexSet.parse(text).stream();
        } catch (IllegalArgumentException malformed) {
            throw Values.bad("indices", text, "at most " + JobLimits.ARRAY_ELEMENTS_MAX + ", such as 1-3,7");
        }
    }

    public static CliException invalidId(String id) {
        return ClusterQueries.invalidId(id);
    }

    /** Returns the jobs with these ids, and the elements of those that are arrays. Unknown numbers and uids are left out. */
    public List<Job> byId(List<String> ids, boolean finishedElements) {
        Map<String, Optional<Job>> found = new JobIds(cluster.jobs()).findAll(ids);
        found.forEach((id, job) -> {
            // A word that is no id may be a job's name, and otherwise it is a usage error.
            if (job.isEmpty() && !SLURM_ID.matcher(JobNumbers.of(id)).matches()) {
                throw Values.bad("job", id, "an id such as 17 or 17_3, or the name that ssctl shows");
            }
            if (job.isEmpty()) {
                unknown.add(id);
            }
        });
        return withElements(found.values().stream().flatMap(Optional::stream), finishedElements);
    }

    /** Returns the arrays of which {@link #byId} has found fewer elements than have succeeded or failed. */
    List<String> incompleteArrays() {
        return List.copyOf(incompleteArrays);
    }

    /** Returns the ids for which {@link #byId} has found no job. */
    public List<String> unknown() {
        return List.copyOf(unknown);
    }

    /** Returns the jobs as {@link #byId} does, but if there is only one id, its job must exist. */
    public List<Job> require(List<String> ids, boolean finishedElements) {
        return require(ids, finishedElements, JobSelection::invalidId);
    }

    List<Job> require(List<String> ids, boolean finishedElements, Function<String, CliException> absent) {
        return ids.size() == 1
                ? withElements(
                        Stream.of(cluster.jobs()
                                .find(ids.get(0))
                                .orElseThrow(() -> absent.apply(ids.get(0)))
                                .getJob()),
                        finishedElements)
                : byId(ids, finishedElements);
    }

    /** Returns whether it is an element that was cancelled before it ran, of an array that goes on. Slurm keeps no record of those. */
    public boolean wasRemovedFromArray(Job job) {
        return job.hasElement()
                && SlurmState.of(job) == SlurmState.CANCELLED
                && job.getStatus().getAllocatedMillis() == 0
                && cluster.jobs()
                        .find(job.getTenant(), job.getElement().getArrayUid())
                        .filter(array -> !SlurmState.of(array.getJob()).isFinal())
                        .isPresent();
    }

    private List<Job> withElements(Stream<Job> found, boolean finishedElements) {
        Map<String, Job> jobs = new LinkedHashMap<>();
        found.forEach(job -> {
            jobs.put(job.getUid(), job);
            if (isArray(job)) {
                List<Job> elements = cluster.jobs().elements(job, finishedElements);
                elements.forEach(element -> jobs.put(element.getUid(), element));
                ArrayStatus counts = job.getStatus().getArray();
                long ended = elements.stream()
                        .map(element -> element.getStatus().getPhase())
                        .filter(phase -> phase == JobPhase.JOB_PHASE_SUCCEEDED || phase == JobPhase.JOB_PHASE_FAILED)
                        .count();
                if (finishedElements && ended < counts.getSucceeded() + counts.getFailed()) {
                    incompleteArrays.add(JobNumbers.of(job.getUid()));
                }
            }
        });
        return List.copyOf(jobs.values());
    }

    /** Returns the server's filter for all options, in which {@code --state} means the present state. */
    public JobFilter.Builder inPresentState() {
        return filter.forServer().addAllPhases(SlurmState.phases(filter.states()));
    }

    /** Returns the live jobs that may pass the filters. */
    public List<Job> live() {
        return cluster.jobs().list(inPresentState(), false);
    }

    /** Returns the live jobs, and those that ended within Slurm's MinJobAge. */
    public List<Job> recent(long nowMillis) {
        return cluster.jobs()
                .list(inPresentState().setStartMillis(nowMillis - SlurmConfig.FINISHED_AGE_MAX.toMillis()), true);
    }

    public static boolean isArray(Job job) {
        return job.getSpec().hasArray() && !job.hasElement();
    }

    /** Returns the lines for those of these jobs that pass the filters. */
    public List<JobRecord> records(List<Job> jobs, boolean finishedElements) {
        return lines(jobs, finishedElements).filter(filter.all()).toList();
    }

    /** Returns the lines of sacct: of each job the last run that passes the window and the filters, or with {@code -D} all. */
    public List<JobRecord> runs(List<Job> jobs, TimeWindow window, Predicate<JobRecord> counted) {
        Predicate<JobRecord> onNodes = filter.ofNodes();
        return lines(jobs, true)
                .filter(filter.ofJob())
                .map(line -> line.runs().stream()
                        .filter(row -> window.contains(row.run()) && onNodes.test(row) && counted.test(row))
                        .toList())
                .flatMap(runs -> runs.stream()
                        .skip(options.has(SacctOption.DUPLICATES.ifDeclared()) ? 0 : Math.max(0, runs.size() - 1)))
                .toList();
    }

    private Stream<JobRecord> lines(List<Job> jobs, boolean finishedElements) {
        return jobs.stream()
                .flatMap(job ->
                        isArray(job) ? withoutJob(job, finishedElements) : Stream.of(new JobRecord(job, "", cluster)));
    }

    /** Returns the elements that are queued, and on request those that were cancelled while queued. */
    private Stream<JobRecord> withoutJob(Job array, boolean finishedElements) {
        Stream<JobRecord> queued = elements(array, array.getStatus().getArray().getQueued());
        if (!finishedElements || array.getStatus().getArray().getCancelled() == 0) {
            return queued;
        }
        IndexSet withJob = IndexSet.of(cluster.jobs().elements(array, true).stream()
                .mapToInt(job -> job.getElement().getIndex()));
        IndexSet cancelled = cancelledInQueue(array, withJob);
        Function<IndexSet, Job> ended = cancelledArray(array);
        Stream<IndexSet> lines = options.has(SharedOption.ARRAY.ifDeclared())
                ? cancelled.stream().mapToObj(index -> IndexSet.of(IntStream.of(index)))
                : Stream.of(cancelled);
        return Stream.concat(queued, lines.flatMap(line -> elements(ended.apply(line), line.toString())));
    }

    /** Gives the array the status of some elements that were cancelled while queued. They end with it, unless it has recorded when. */
    private static Function<IndexSet, Job> cancelledArray(Job array) {
        List<CancelledElements> recorded = array.getStatus().getArray().getCancellationsList();
        Map<Integer, Integer> positions = new HashMap<>();
        IntStream.range(0, recorded.size())
                .forEach(position ->
                        indices(recorded.get(position).getIndices()).forEach(index -> positions.put(index, position)));
        return elements -> {
            Job.Builder cancelled = array.toBuilder();
            JobStatus.Builder status = cancelled
                    .getStatusBuilder()
                    .setPhase(JobPhase.JOB_PHASE_CANCELLED)
                    .clearTermination();
            elements.stream()
                    .mapToObj(positions::get)
                    .filter(Objects::nonNull)
                    .max(Integer::compare)
                    .map(recorded::get)
                    .ifPresent(last ->
                            status.setFinishedMillis(last.getTimeMillis()).setCancelledBy(last.getPrincipal()));
            return cancelled.build();
        };
    }

    /** Once elements have left the history, only those that the array itself lists are known to have been cancelled. */
    public static IndexSet cancelledInQueue(Job array, IndexSet withJob) {
        ArrayStatus status = array.getStatus().getArray();
        IndexSet rest = IndexSet.parse(array.getSpec().getArray().getIndices())
                .minus(IndexSet.parse(status.getQueued()))
                .minus(withJob);
        return rest.size() <= status.getCancelled()
                ? rest
                : IndexSet.parse(status.getFailed() == 0 ? status.getUnsuccessful() : "")
                        .minus(withJob);
    }

    private Stream<JobRecord> elements(Job array, String indices) {
        if (options.has(SharedOption.ARRAY.ifDeclared()) || indices.isEmpty()) {
            return indices(indices).mapToObj(index -> new JobRecord(array, Integer.toString(index), cluster));
        }
        int limit = array.getSpec().getArray().getMaxRunning();
        return Stream.of(new JobRecord(array, "[" + indices + (limit > 0 ? "%" + limit : "") + "]", cluster));
    }
}
