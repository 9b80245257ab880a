package io.surestate.agent.hooks;

import io.surestate.agent.host.DurableFiles;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.PrologResult;
import io.surestate.daemon.Hook;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs prologs and epilogs off the agent thread, and journals them so that the next agent can go on. A run's directory is also the lock
 * of its hooks. It has the file {@code tasks} from before the prolog and {@code ending} from before the epilog; {@code prolog} and
 * {@code epilog} hold their errors once they have ended.
 */
public record JobScripts(HookHost host, Optional<Hook> prolog, Optional<Hook> epilog, JobFacts facts) {
    private static final Logger LOG = LoggerFactory.getLogger(JobScripts.class);
    private static final String JOBS = "jobs";
    private static final String TASKS = "tasks";
    private static final String PROLOG = "prolog";
    private static final String LEFT = "left-";
    private static final String ENDING = "ending";
    private static final String EPILOG = "epilog";

    boolean hasEpilog() {
        return epilog.isPresent();
    }

    private boolean hasAny() {
        return prolog.isPresent() || epilog.isPresent();
    }

    CompletableFuture<Hook.Result> prolog(JobRun run) {
        List<DesiredTask> tasks = List.copyOf(run.tasks.values());
        return hasAny()
                ? run(
                        run.id,
                        tasks,
                        PROLOG,
                        prolog,
                        TASKS,
                        DesiredState.newBuilder().addAllTasks(tasks).build().toByteArray())
                : ended("");
    }

    /** For the tasks that still hold resources. */
    CompletableFuture<Hook.Result> epilog(JobRun run) {
        List<DesiredTask> tasks = run.tasks.values().stream()
                .filter(task -> !run.left.contains(task.getAllocation().getId()))
                .toList();
        return hasEpilog() && !tasks.isEmpty() ? run(run.id, tasks, EPILOG, epilog, ENDING, new byte[0]) : ended("");
    }

    private static CompletableFuture<Hook.Result> ended(String error) {
        return CompletableFuture.completedFuture(Hook.Result.of(error));
    }

    private CompletableFuture<Hook.Result> run(
            String id, List<DesiredTask> tasks, String event, Optional<Hook> hook, String before, byte[] content) {
        return facts.withAccount(
                tasks.get(0),
                account -> host.submit(() -> {
                    Path directory = host.directory(JOBS, plain(id));
                    note(directory.resolve(before), content);
                    Hook.Result result = hook.map(program -> program.run(host.call(
                                    event,
                                    id,
                                    directory,
                                    facts.input(tasks),
                                    facts.environment(event, tasks, account))))
                            .orElse(Hook.Result.of(""));
                    note(directory.resolve(event), result.failure().getBytes(StandardCharsets.UTF_8));
                    return result;
                }));
    }

    /** Confines an id from the server to a single path element. */
    private static String plain(String id) {
        return id.replaceAll("[^A-Za-z0-9-]", "_");
    }

    /** An epilog must run even on a full disk, which it may be there to clean. */
    private static void note(Path file, byte[] content) {
        try {
            DurableFiles.replace(file, content);
        } catch (IOException e) {
            LOG.warn("Hook journal {} not written: {}", file, e.toString());
        }
    }

    void setProlog(JobRun run, String error) {
        run.prologError = error;
        if (prolog.isPresent()) {
            run.prolog = error.isEmpty() ? PrologResult.PROLOG_RESULT_PASSED : PrologResult.PROLOG_RESULT_FAILED;
        }
    }

    /** The resources of this task may be another job's by the time of the epilog. */
    void left(JobRun run, String allocationId) {
        Path mark = host.root().resolve(JOBS).resolve(plain(run.id)).resolve(LEFT + plain(allocationId));
        if (hasEpilog()) {
            host.threads().execute(() -> note(mark, new byte[0]));
        }
    }

    void forget(JobRun run) {
        Path directory = host.root().resolve(JOBS).resolve(plain(run.id));
        if (hasAny()) {
            host.threads().execute(() -> delete(directory));
        }
    }

    private static void delete(Path directory) {
        try {
            // First, so that a crash leaves no run that seems unfinished.
            Files.deleteIfExists(directory.resolve(TASKS));
            DurableFiles.removeTree(directory);
        } catch (IOException e) {
            LOG.warn("Hook journal {} not deleted: {}", directory, e.toString());
        }
    }

    /** The runs that the previous agent process left, oldest first. */
    List<JobRun> recover() throws IOException {
        List<JobRun> runs = new ArrayList<>();
        try (Stream<Path> directories = Files.list(host.directory(JOBS, ""))) {
            for (Path directory : directories.sorted().toList()) {
                List<DesiredTask> tasks = hasAny() ? tasks(directory) : List.of();
                if (tasks.isEmpty()) {
                    delete(directory);
                } else {
                    runs.add(recover(directory, tasks));
                }
            }
        }
        return runs;
    }

    private static List<DesiredTask> tasks(Path directory) {
        try {
            return DesiredState.parseFrom(Files.readAllBytes(directory.resolve(TASKS)))
                    .getTasksList();
        } catch (IOException e) {
            LOG.warn("Hook journal {} is unreadable: {}", directory, e.toString());
            return List.of();
        }
    }

    private JobRun recover(Path directory, List<DesiredTask> tasks) throws IOException {
        JobRun run = new JobRun(
                String.valueOf(directory.getFileName()),
                tasks.get(0).getAllocation().getTask().getJobUid());
        tasks.forEach(run::add);
        run.tasks.keySet().stream()
                .filter(task -> Files.exists(directory.resolve(LEFT + plain(task))))
                .forEach(run.left::add);
        Optional<String> prologError = error(directory.resolve(PROLOG));
        if (Files.exists(directory.resolve(ENDING))) {
            setProlog(run, prologError.orElse(""));
            run.phase = JobRun.Phase.EPILOG;
            run.hook = error(directory.resolve(EPILOG)).map(JobScripts::ended).orElseGet(() -> epilog(run));
        } else {
            run.phase = JobRun.Phase.PROLOG;
            run.hook = prologError.map(JobScripts::ended).orElseGet(() -> prolog(run));
        }
        return run;
    }

    private static Optional<String> error(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return Optional.of(text.substring(0, Math.min(text.length(), Hook.FAILURE_CHARS_MAX)));
    }
}
