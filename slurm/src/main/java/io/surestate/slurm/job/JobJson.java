package io.surestate.slurm.job;

import io.surestate.api.v1.Termination;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.DeviceNames;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.format.Tres;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the records of {@code squeue --json} and {@code sacct --json}, under Slurm's keys. */
public final class JobJson {
    private final JobRecord row;
    private final Columns<JobRecord> columns;
    private final SlurmJson json = new SlurmJson();

    private JobJson(JobRecord row, Columns<JobRecord> columns) {
        this.row = row;
        this.columns = columns;
        json.put("job_id", number(row.number()))
                .put("restart_cnt", row.run().restarts())
                .put("hold", row.job().getSpec().getHeld())
                .put("nodes", text("NodeList"))
                .number("priority", row.job().getSpec().getPriority());
        List.of("name", "account", "partition", "qos", "cluster").forEach(key -> json.put(key, text(key)));
        exitCode();
    }

    /** Prints the document of {@code squeue} or {@code scontrol}, with a record for each component. */
    public static void printQueue(
            String command, String cluster, List<JobRecord> rows, Columns<JobRecord> columns, PrintStream out) {
        SlurmJson.print(
                command,
                cluster,
                "jobs",
                rows.stream().flatMap(row -> row.components().stream()).map(row -> new JobJson(row, columns).queue()),
                out);
    }

    public static SlurmJson ofAccounting(JobRecord row, Columns<JobRecord> columns) {
        return new JobJson(row, columns).accounting();
    }

    private SlurmJson queue() {
        boolean component = row.component().isPresent();
        long limit = row.job().getSpec().getTimeLimitMillis();
        long start = row.run().startMillis();
        long end = row.run().endMillis() == 0 && start != 0 && limit != 0
                ? start + limit
                : row.run().endMillis();
        array("array_job_id/number", "array_task_id", "array_task_string");
        resources();
        return json.put("array_job_id/set", true)
                .put("array_job_id/infinite", false)
                .number("het_job_id", component ? number(row.arrayId()) : 0)
                .number("het_job_offset", row.component().orElse(0))
                .put("job_state", queueState())
                .put("state_reason", text("Reason"))
                .put("user_name", text("User"))
                .put("comment", text("Comment"))
                .put("command", text("Command"))
                .put("dependency", text("Dependency"))
                .put("features", text("Features"))
                .put("current_working_directory", text("WorkDir"))
                .put("standard_output", text("StdOut"))
                .put("standard_error", text("StdErr"))
                .put("batch_host", row.nodes().stream().findFirst().orElse(""))
                .put("tres_req_str", text("ReqTRES"))
                .put("tres_alloc_str", isPlaced() ? text("AllocTRES") : "")
                .number("node_count", row.nodeCount())
                .number("cpus", row.allocated().cpus())
                .number("tasks", number(text("NumTasks")))
                .number("memory_per_node", row.group().getResources().getMemoryBytes() / Values.MEBIBYTE)
                .number("submit_time", row.run().submitMillis() / 1_000)
                .number("start_time", start / 1_000)
                .number("end_time", end / 1_000)
                .limit("time_limit", limit);
    }

    /** Returns a base state, and then flags. */
    private List<String> queueState() {
        return switch (row.state()) {
            case COMPLETING -> List.of("RUNNING", "COMPLETING");
            case REQUEUED -> List.of("PENDING", "REQUEUED");
            default -> List.of(row.state().name());
        };
    }

    private void resources() {
        if (!isPlaced()) {
            json.putNull("job_resources");
            return;
        }
        List<SlurmJson> nodes = new ArrayList<>();
        for (Map.Entry<String, Tres> node : row.allocatedByNode().entrySet()) {
            long memory = node.getValue().memoryBytes() / Values.MEBIBYTE;
            nodes.add(new SlurmJson()
                    .put("index", nodes.size())
                    .put("name", node.getKey())
                    .put("cpus/count", node.getValue().cpus())
                    .put("cpus/used", node.getValue().cpus())
                    .put("memory/allocated", memory)
                    .put("memory/used", memory));
        }
        json.put("job_resources/cpus", row.allocated().cpus())
                .put("job_resources/nodes/count", row.nodes().size())
                .put("job_resources/nodes/list", text("NodeList"))
                .objects("job_resources/nodes/allocation", nodes);
    }

    private SlurmJson accounting() {
        array("array/job_id", "array/task_id", "array/task");
        return json.put("state/current", List.of(text("State")))
                .put("state/reason", text("Reason"))
                .put("user", text("User"))
                .put("comment/job", text("Comment"))
                .put("constraints", text("Constraints"))
                .put("working_directory", text("WorkDir"))
                .put("stdout_expanded", text("StdOut"))
                .put("stderr_expanded", text("StdErr"))
                .put("allocation_nodes", row.nodes().size())
                .put("required/CPUs", row.requested().cpus())
                .put("time/submission", row.run().submitMillis() / 1_000)
                .put("time/start", row.run().startMillis() / 1_000)
                .put("time/end", row.run().endMillis() / 1_000)
                .put("time/elapsed", number(text("ElapsedRaw")))
                .limit("time/limit", row.job().getSpec().getTimeLimitMillis())
                .objects("tres/requested", tres(row.requested()))
                .objects("tres/allocated", row.nodes().isEmpty() ? List.of() : tres(row.allocated()))
                .put("steps", List.of());
    }

    private List<SlurmJson> tres(Tres amounts) {
        List<SlurmJson> all = new ArrayList<>(List.of(
                tres("cpu", "", 1, amounts.cpus()),
                tres("mem", "", 2, amounts.memoryBytes() / Values.MEBIBYTE),
                tres("node", "", 4, row.nodeCount())));
        // Slurm numbers generic resources from 1001, and GPUs are the first kind.
        amounts.devices()
                .forEach((kind, count) -> all.add(tres("gres", DeviceNames.of(kind), 1_000 + kind.getNumber(), count)));
        return all;
    }

    private static SlurmJson tres(String type, String name, int id, long count) {
        return new SlurmJson().put("type", type).put("name", name).put("id", id).put("count", count);
    }

    private void array(String idPath, String indexPath, String indicesPath) {
        boolean one = row.index().matches("[0-9]+");
        json.put(idPath, row.index().isEmpty() ? 0 : number(row.arrayId()))
                .number(indexPath, one, one ? number(row.index()) : 0)
                .put(indicesPath, one ? "" : row.index().replaceAll("[\\[\\]]", ""));
    }

    private void exitCode() {
        Termination exit = row.exit();
        boolean signalled = exit.getSignal() != 0;
        String status = exit.getExitCode() == 0 ? "SUCCESS" : "ERROR";
        json.put("exit_code/status", List.of(signalled ? "SIGNALED" : status))
                .number("exit_code/return_code", !signalled, exit.getExitCode())
                .number("exit_code/signal/id", signalled, exit.getSignal());
    }

    private boolean isPlaced() {
        return row.state() != SlurmState.PENDING;
    }

    private String text(String column) {
        return columns.get(column).raw(row);
    }

    /** Parses a number. It returns 0 for other text, which a user can put into an annotation. */
    private static long number(String digits) {
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
    }
}
