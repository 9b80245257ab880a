package io.surestate.api;

import io.surestate.api.limits.StepLimits;
import io.surestate.api.v1.JobStep;
import io.surestate.api.v1.JobSteps;
import io.surestate.api.v1.StepState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Folds the lines that srun logs on a node into a bounded number of records. The job's account writes them, so any other line
 * is passed over. Not thread-safe.
 *
 * <pre>
 * start STEP EPOCH-SECONDS TASKS CPUS NODES LIMIT-SECONDS HOST-LIST NAME
 * limit STEP EPOCH-SECONDS LIMIT-SECONDS
 * cancel STEP EPOCH-SECONDS
 * end STEP EPOCH-SECONDS EXIT-CODE
 * </pre>
 */
public final class StepLog {
    private static final Pattern LINE = Pattern.compile("(start|limit|cancel|end) ([0-9]{1,10}) ([0-9]{1,11})(.*)");
    private static final Pattern START =
            Pattern.compile(" ([0-9]{1,9}) ([0-9]{1,9}) ([0-9]{1,9}) ([0-9]{1,9}) (\\S+) (.*)");
    private static final Pattern NUMBER = Pattern.compile(" [0-9]{1,9}");
    private static final long MILLIS = 1_000;

    /** A step that was asked to stop has the state CANCELLED here already. */
    private final Map<Integer, JobStep.Builder> running = new TreeMap<>();

    private final List<JobStep> firstFailed = new ArrayList<>();
    private final Deque<JobStep> latest = new ArrayDeque<>();
    private int total;

    /** Takes one line, without its line end. */
    public void add(String text) {
        Matcher line = LINE.matcher(text);
        if (!line.matches() || Long.parseLong(line.group(2)) > Integer.MAX_VALUE) {
            return;
        }
        int id = Integer.parseInt(line.group(2));
        long millis = Long.parseLong(line.group(3)) * MILLIS;
        String kind = line.group(1);
        JobStep.Builder step = running.get(id);
        if (kind.equals("start")) {
            start(id, millis, START.matcher(line.group(4)));
        } else if (step != null && kind.equals("cancel")) {
            step.setState(StepState.STEP_STATE_CANCELLED);
        } else if (step != null && NUMBER.matcher(line.group(4)).matches()) {
            int value = Integer.parseInt(line.group(4).strip());
            if (kind.equals("limit")) {
                step.setTimeLimitMillis(value * MILLIS);
            } else {
                end(step.setFinishedMillis(Math.max(millis, step.getStartedMillis())), value);
            }
        }
    }

    private void start(int id, long millis, Matcher values) {
        if (!values.matches()) {
            return;
        }
        total = Math.max(total, total + 1);
        if (running.size() < StepLimits.RUNNING_MAX) {
            running.put(
                    id,
                    JobStep.newBuilder()
                            .setId(id)
                            .setState(StepState.STEP_STATE_RUNNING)
                            .setStartedMillis(millis)
                            .setTasks(Integer.parseInt(values.group(1)))
                            .setCpus(Integer.parseInt(values.group(2)))
                            .setNodeCount(Integer.parseInt(values.group(3)))
                            .setTimeLimitMillis(Long.parseLong(values.group(4)) * MILLIS)
                            .setNodes(cut(values.group(5), StepLimits.NODES_BYTES_MAX))
                            .setName(cut(values.group(6), StepLimits.NAME_BYTES_MAX)));
        }
    }

    /** A text that was cut ends in a plus sign, as in Slurm's tables. */
    private static String cut(String text, int bytesMax) {
        String kept = text.substring(0, Math.min(text.length(), bytesMax));
        String mark = kept.length() < text.length() ? "+" : "";
        while ((kept + mark).getBytes(StandardCharsets.UTF_8).length > bytesMax) {
            kept = kept.substring(0, kept.offsetByCodePoints(kept.length(), -1));
            mark = "+";
        }
        return kept + mark;
    }

    private void end(JobStep.Builder step, int exitCode) {
        running.remove(step.getId());
        long limit = step.getTimeLimitMillis();
        if (step.getState() == StepState.STEP_STATE_RUNNING) {
            boolean expired = limit > 0 && step.getFinishedMillis() - step.getStartedMillis() >= limit;
            StepState failure = expired ? StepState.STEP_STATE_TIMEOUT : StepState.STEP_STATE_FAILED;
            step.setState(exitCode == 0 ? StepState.STEP_STATE_COMPLETED : failure);
        }
        JobStep ended = step.setExitCode(exitCode).build();
        if (ended.getState() != StepState.STEP_STATE_COMPLETED && firstFailed.size() < StepLimits.FAILED_RECORDS_MAX) {
            firstFailed.add(ended);
        }
        latest.addFirst(ended);
        if (latest.size() > StepLimits.RECORDS_MAX) {
            latest.removeLast();
        }
    }

    /** The records of a task that runs. */
    public JobSteps records() {
        return records(StepState.STEP_STATE_RUNNING);
    }

    /** The records of a task that has ended. A step without an end was cancelled with it, and has no time of its own for that. */
    public JobSteps finalRecords() {
        return records(StepState.STEP_STATE_CANCELLED);
    }

    private JobSteps records(StepState unfinished) {
        Stream<JobStep> open = running.values().stream()
                .map(step -> step.clone().setState(unfinished).build());
        return JobSteps.newBuilder()
                .setTotal(total)
                .addAllSteps(Stream.concat(open, Stream.concat(firstFailed.stream(), latest.stream()))
                        .distinct()
                        .limit(StepLimits.RECORDS_MAX)
                        .sorted(Comparator.comparingInt(JobStep::getId))
                        .toList())
                .build();
    }
}
