package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.batch.ContainerOptions;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.SlurmOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs one call of srun inside an sbatch job. The tasks on this node are its descendants; other nodes cost one Exec each. */
public final class Step {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(StepProtocol.SLOT_POLL_MILLIS);
    private static final Duration STOP_MARGIN = Duration.ofSeconds(StepProtocol.STOP_MARGIN_SECONDS);

    private final CliContext context;
    private final Connection connection;
    private final JobAllocation job;
    private final SlurmOptions options;
    private final List<Runnable> stops = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Integer>> results = new CopyOnWriteArrayList<>();
    /** This completes only with the failure of a streamed input. */
    private final CompletableFuture<Integer> inputFailure = new CompletableFuture<>();

    /** Only a step that needs an agent connects to the servers. */
    private Optional<Session> session = Optional.empty();

    public Step(CliContext context, Connection connection, JobAllocation job, SlurmOptions options) {
        this.context = context;
        this.connection = connection;
        this.job = job;
        this.options = options;
    }

    /** Returns the highest exit code of the tasks. */
    public int run() {
        if (options.has(JobOption.PTY)) {
            if (options.count(JobOption.NTASKS).orElse(1) > 1) {
                warn("--pty runs the command once; start the other tasks with srun from there");
            }
            Stream.of(JobOption.NTASKS, JobOption.NODES).forEach(option -> options.put(option, "1"));
            options.put(JobOption.PRESERVE_ENV, "");
        }
        List<StepPart> parts = JobComponents.read(job, connection).partsFor(options);
        List<StepRequest> requests = parts.stream().map(StepPart::request).toList();
        List<String> ofJobs = Stream.of(
                        JobOption.STOP_GRACE,
                        JobOption.STALL_TIMEOUT,
                        JobOption.STALL_PATTERN,
                        JobOption.TYPE,
                        JobOption.BEGIN,
                        JobOption.DEADLINE,
                        JobOption.DEPENDENCY,
                        JobOption.SIGNAL,
                        JobOption.CONSTRAINT,
                        JobOption.CPU_FREQ,
                        JobOption.TMP,
                        JobOption.PORTS)
                .filter(options::has)
                .map(Option::name)
                .toList();
        if (!ofJobs.isEmpty()) {
            warn("ignored in a step: --" + String.join(", --", ofJobs));
        }
        if (options.has(JobOption.RESV_PORTS)
                && job.variable("SLURM_STEP_RESV_PORTS").isEmpty()) {
            warn("ignored in a step: --resv-ports; give it to sbatch or salloc");
        }
        if (options.has(JobOption.TEST_ONLY)) {
            return ExitCode.DONE;
        }
        try (Slots slots = new Slots(
                job.state(),
                options.has(JobOption.OVERLAP)
                        || job.environment().containsKey("SURESTATE_STEP")
                        || job.variable("SLURM_OVERLAP").equals("1"))) {
            List<Slots.Share> shares = slots.tryTake(requests);
            Optional<Integer> patience =
                    options.get(JobOption.IMMEDIATE).map(seconds -> Integer.valueOf("0" + seconds));
            for (long polls = pollsInQueue(); shares.isEmpty(); polls++) {
                if (patience.isPresent() && POLL_INTERVAL.multipliedBy(polls).toSeconds() >= patience.get()) {
                    return Immediate.refuse(
                            context, "srun", "Unable to create step for job " + job.variable("SLURM_JOB_ID"));
                }
                if (polls == StepProtocol.SLOT_SILENT_POLLS) {
                    context.err().println(StepProtocol.SLOT_WAIT_MESSAGE);
                }
                context.pause().sleep(POLL_INTERVAL);
                shares = slots.tryTake(requests);
            }
            StepJournal journal = new StepJournal(job, slots, context.time());
            int code = ExitCode.REFUSED;
            try {
                code = launch(parts, shares, journal);
                return code;
            } finally {
                journal.end(code);
            }
        } catch (IOException | UncheckedIOException failed) {
            throw CliException.refused("srun: " + failed.getMessage());
        }
    }

    /** Returns the polls that would have fit into the step's wait before this JVM. It is one more if that wait was announced. */
    private long pollsInQueue() {
        String millis = job.variable(StepProtocol.WAITED_VARIABLE);
        long polls = millis.matches("[0-9]{1,18}") ? Long.parseLong(millis) / StepProtocol.SLOT_POLL_MILLIS : 0;
        return polls == StepProtocol.SLOT_SILENT_POLLS ? polls + 1 : polls;
    }

    private int launch(List<StepPart> parts, List<Slots.Share> shares, StepJournal journal) throws IOException {
        List<StepPlan> plans = parts.stream()
                .map(part -> new StepPlan(part, container(part), shares, journal.number()))
                .toList();
        journal.start(plans.get(0).name(), shares, plans.get(0).timeLimit().orElse(Duration.ZERO));
        boolean single = shares.size() == 1 && shares.get(0).tasks() == 1;
        String mpi = options.get(JobOption.MPI).orElse("").toLowerCase(Locale.ROOT);
        boolean servesMpi = single ? mpi.equals("pmi2") : !mpi.equals("none");
        List<String> openMpi = servesMpi && !single
                ? new OpenMpiDetection(CommandFiles.of(
                                job.variable("PATH"), plans.get(0).directory()))
                        .fields(parts, mpi)
                : List.of();
        if (!options.has(JobOption.PTY)) {
            List<Integer> partOfNode = partOfNode(parts);
            for (int node = 0; node < shares.size(); node++) {
                plans.get(partOfNode.get(node)).truncateFiles(node);
            }
        }
        boolean needsSession = options.has(JobOption.PTY)
                || shares.stream().anyMatch(share -> !job.isLocal(share.host()))
                || parts.stream().anyMatch(part -> container(part).isPresent());
        session = needsSession ? Optional.of(job.connect(connection)) : Optional.empty();
        ControlRelay relay = ControlRelay.start(
                context,
                journal,
                shares.stream()
                        .filter(share -> !job.isLocal(share.host()))
                        .map(share -> remote(share, journal))
                        .toList());
        try (relay) {
            if (options.has(JobOption.VERBOSE)) {
                shares.forEach(share -> context.err()
                        .println("srun: launching StepId=" + journal.slurmId() + " on host "
                                + share.host().name() + ", " + share.tasks() + " tasks: "
                                + share.ranks().stream().map(String::valueOf).collect(Collectors.joining(","))));
            }
            if (!startContainers(parts, shares, journal)) {
                return ExitCode.REFUSED;
            }
            if (options.has(JobOption.PTY)) {
                return remote(shares.get(0), journal).runOnTerminal(plans.get(0).encode(0, false, List.of()));
            }
            if (!servesMpi) {
                return runTasks(plans, partOfNode(parts), shares, journal, Optional.empty());
            }
            try (PmiExchange pmi = new PmiExchange(context, shares, openMpi)) {
                pmi.start();
                return runTasks(plans, partOfNode(parts), shares, journal, Optional.of(pmi));
            }
        } finally {
            session.ifPresent(Session::close);
        }
    }

    private Optional<ContainerOptions> container(StepPart part) {
        return Optional.of(part.options())
                .filter(ContainerOptions::areGiven)
                .map(given -> new ContainerOptions(given, Submitter.of(context, "srun")));
    }

    private static List<Integer> partOfNode(List<StepPart> parts) {
        return IntStream.range(0, parts.size())
                .boxed()
                .flatMap(part -> parts.get(part).request().tasks().stream().map(tasks -> part))
                .toList();
    }

    private RemoteTasks remote(Slots.Share share, StepJournal journal) {
        return new RemoteTasks(context, session.orElseThrow(), job, share.host(), journal.id());
    }

    /** Returns whether all run, so that no task starts in a step whose image fails on one node. */
    private boolean startContainers(List<StepPart> parts, List<Slots.Share> shares, StepJournal journal) {
        List<Integer> partOfNode = partOfNode(parts);
        List<ContainerStart> starts = IntStream.range(0, shares.size())
                .boxed()
                .flatMap(node -> container(parts.get(partOfNode.get(node))).stream()
                        .map(container -> new ContainerStart(
                                context,
                                remote(shares.get(node), journal),
                                container,
                                parts.get(partOfNode.get(node)).containerNpus(shares.get(node)))))
                .toList();
        return starts.isEmpty() || ContainerStart.runAll(context, starts);
    }

    private int runTasks(
            List<StepPlan> plans,
            List<Integer> partOfNode,
            List<Slots.Share> shares,
            StepJournal journal,
            Optional<PmiExchange> pmi) {
        StepPlan plan = plans.get(0);
        boolean single = shares.size() == 1 && shares.get(0).tasks() == 1;
        boolean allLocal = shares.size() == 1 && job.isLocal(shares.get(0).host());
        boolean direct = single
                && allLocal
                && !context.interactive()
                && plan.sharedFile(JobOption.INPUT).isEmpty();
        Optional<InputChunks> chunks =
                direct || !plan.forwardsInput() ? Optional.empty() : Optional.of(openInput(plan));
        Optional<ByteString> whole = chunks.flatMap(InputChunks::whole);
        boolean streamed = chunks.isPresent() && whole.isEmpty();
        SrunSignals signals = new SrunSignals(
                context,
                options,
                journal.slurmId(),
                signal -> journal.request("signal " + signal),
                () -> cancel(journal));
        return ExitGuard.run(context, () -> cancel(journal), () -> {
            signals.trap(job.mode());
            List<InputFeed> feeds = new ArrayList<>();
            ByteString running =
                    ByteString.copyFromUtf8(allLocal ? "" : "running-steps " + journal.runningSteps() + "\0");
            for (int node = 0; node < shares.size(); node++) {
                JobAllocation.Host host = shares.get(node).host();
                int own = node;
                int part = partOfNode.get(node);
                List<String> pmiFields = pmi.map(
                                exchange -> exchange.fields(own, part, job.variable("SLURMD_NODENAME")))
                        .orElse(List.of());
                ByteString encoded = plans.get(part).encode(node, streamed, pmiFields);
                if (job.isLocal(host)) {
                    startLocal(journal, encoded, whole);
                    feeds.add(InputFeed.local(program(), journal.id()));
                } else {
                    journal.keepDirectory();
                    RemoteTasks remote = remote(shares.get(node), journal);
                    stops.add(remote::stop);
                    results.add(CompletableFuture.supplyAsync(
                            () -> remote.run(running.concat(encoded), whole.orElse(ByteString.EMPTY)), this::spawn));
                    feeds.add(InputFeed.remote(context, session.orElseThrow(), job.taskOn(host), journal.id()));
                }
                pmi.ifPresent(exchange -> results.get(own).thenAccept(code -> exchange.ended(own, code)));
            }
            if (streamed) {
                stream(chunks.orElseThrow(), feeds);
            }
            return signals.exitCode(awaitAll(plan, pmi.map(PmiExchange::aborted).orElseGet(CompletableFuture::new)));
        });
    }

    private InputChunks openInput(StepPlan plan) {
        return plan.sharedFile(JobOption.INPUT)
                .filter(file -> plan.isShared(JobOption.INPUT))
                .map(file -> InputChunks.ofFile(context, file))
                .orElseGet(() -> InputChunks.ofStandardInput(context));
    }

    private void stream(InputChunks chunks, List<InputFeed> feeds) {
        CompletableFuture.runAsync(() -> InputFeed.sendAll(context, chunks.next(), chunks, feeds), this::spawn)
                .exceptionally(failure -> {
                    inputFailure.completeExceptionally(failure);
                    return null;
                });
    }

    private void after(Duration delay, Runnable work) {
        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, this::spawn)
                .execute(work);
    }

    private void warn(String warning) {
        context.err().println("srun: warning: " + warning);
    }

    private Path program() {
        return Path.of(job.scripts(), StepProtocol.STEP_PROGRAM);
    }

    private void startLocal(StepJournal journal, ByteString plan, Optional<ByteString> input) {
        write(journal.file(StepProtocol.PLAN_FILE), plan);
        input.ifPresent(data -> write(journal.file(StepProtocol.INPUT_FILE), data));
        stops.add(() -> write(journal.file(StepProtocol.STOP_FILE), ByteString.EMPTY));
        ProcessBuilder supervisor = new ProcessBuilder(program().toString(), "run", journal.id());
        job.environment().entrySet().stream()
                .filter(variable -> variable.getKey().startsWith("SLURM"))
                .forEach(variable -> supervisor.environment().putIfAbsent(variable.getKey(), variable.getValue()));
        supervisor.environment().remove(StepProtocol.WAITED_VARIABLE);
        try {
            results.add(supervisor.inheritIO().start().onExit().thenApply(Process::exitValue));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void write(Path file, ByteString data) {
        try {
            Files.write(file, data.toByteArray());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private int awaitAll(StepPlan plan, CompletableFuture<Integer> aborted) {
        List<CompletableFuture<Integer>> running = new ArrayList<>(results);
        // Each node watches its own tasks; this covers the nodes on which none has ended.
        plan.waitAfterFirstTask()
                .ifPresent(wait -> CompletableFuture.anyOf(running.toArray(CompletableFuture[]::new))
                        .thenRun(() -> after(wait, this::stopAndWait)));
        int worst = 0;
        try {
            while (!running.isEmpty()) {
                CompletableFuture.anyOf(Stream.concat(running.stream(), Stream.of(inputFailure, aborted))
                                .toArray(CompletableFuture[]::new))
                        .join();
                if (aborted.isDone()) {
                    stopAndWait();
                    return aborted.join();
                }
                running.removeIf(CompletableFuture::isDone);
                worst = results.stream()
                        .filter(CompletableFuture::isDone)
                        .mapToInt(CompletableFuture::join)
                        .reduce(worst, Math::max);
                if (worst != 0 && plan.killsOnBadExit()) {
                    stopAndWait();
                    break;
                }
            }
            return worst;
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    /** The process may end as soon as this returns. */
    private void cancel(StepJournal journal) {
        journal.cancel();
        stopAndWait();
        journal.end(results.stream()
                .filter(result -> result.isDone() && !result.isCompletedExceptionally())
                .mapToInt(CompletableFuture::join)
                .max()
                .orElse(0));
    }

    private void stopAndWait() {
        CompletableFuture<?>[] all = Stream.concat(
                        stops.stream().map(stop -> CompletableFuture.runAsync(stop, this::spawn)), results.stream())
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(all)
                .orTimeout(job.grace().plus(STOP_MARGIN).toMillis(), TimeUnit.MILLISECONDS)
                .handle((done, failure) -> true)
                .join();
    }

    private void spawn(Runnable work) {
        context.threads().newThread(work).start();
    }
}
