package io.surestate.cli.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Submitter;
import io.surestate.cli.slurm.batch.ContainerOptions;
import io.surestate.cli.slurm.batch.SlurmOptions;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One call of srun inside an sbatch job. The tasks on this node are its descendants; other nodes cost one Exec each. */
public final class Step {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(StepProtocol.SLOT_POLL_MILLIS);
    private static final Duration STOP_MARGIN = Duration.ofSeconds(StepProtocol.STOP_MARGIN_SECONDS);

    private final CliContext context;
    private final Connection connection;
    private final JobAllocation job;
    private final SlurmOptions options;
    private final List<Runnable> stops = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Integer>> results = new CopyOnWriteArrayList<>();
    /** Completes only with the failure of a streamed input. */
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
        if (options.has("pty")) {
            if (options.count("ntasks").orElse(1) > 1) {
                warn("--pty runs the command once; start the other tasks with srun from there");
            }
            Stream.of("ntasks", "nodes").forEach(name -> options.put(name, "1"));
            options.put("preserve-env", "");
        }
        List<StepPart> parts = JobComponents.read(job, connection).partsFor(options);
        List<StepRequest> requests = parts.stream().map(StepPart::request).toList();
        List<String> ofJobs = Stream.of(
                        "stop-grace",
                        "stall-timeout",
                        "type",
                        "begin",
                        "deadline",
                        "dependency",
                        "signal",
                        "constraint",
                        "cpu-freq",
                        "ports")
                .filter(options::has)
                .toList();
        if (!ofJobs.isEmpty()) {
            warn("ignored in a step: --" + String.join(", --", ofJobs));
        }
        if (options.has("resv-ports") && job.variable("SLURM_STEP_RESV_PORTS").isEmpty()) {
            warn("ignored in a step: --resv-ports; give it to sbatch or salloc");
        }
        if (options.has("test-only")) {
            return ExitCode.DONE;
        }
        try (Slots slots = new Slots(
                job.state(),
                options.has("overlap")
                        || job.environment().containsKey("SURESTATE_STEP")
                        || job.variable("SLURM_OVERLAP").equals("1"))) {
            List<Slots.Share> shares = slots.tryTake(requests);
            for (int polls = 0; shares.isEmpty(); polls++) {
                if (polls == StepProtocol.SLOT_SILENT_POLLS) {
                    context.err().println(StepProtocol.SLOT_WAIT_MESSAGE);
                }
                context.pause().sleep(POLL_INTERVAL);
                shares = slots.tryTake(requests);
            }
            return launch(parts, shares);
        } catch (IOException | UncheckedIOException failed) {
            throw CliException.refused("srun: " + failed.getMessage());
        }
    }

    private int launch(List<StepPart> parts, List<Slots.Share> shares) throws IOException {
        int number = claimNumber();
        List<StepPlan> plans = parts.stream()
                .map(part -> new StepPlan(part, container(part), shares, number))
                .toList();
        boolean single = shares.size() == 1 && shares.get(0).tasks() == 1;
        String mpi = options.get("mpi").orElse("").toLowerCase(Locale.ROOT);
        boolean servesMpi = !single && !mpi.equals("none");
        List<String> openMpi = servesMpi
                ? new OpenMpiDetection(job.variable("PATH"), plans.get(0).directory()).fields(parts, mpi)
                : List.of();
        if (!options.has("pty")) {
            List<Integer> partOfNode = partOfNode(parts);
            for (int node = 0; node < shares.size(); node++) {
                plans.get(partOfNode.get(node)).truncateFiles(node);
            }
        }
        boolean needsSession = options.has("pty")
                || shares.stream().anyMatch(share -> !job.isLocal(share.host()))
                || parts.stream().anyMatch(part -> container(part).isPresent());
        session = needsSession ? Optional.of(job.connect(connection)) : Optional.empty();
        try {
            if (!startContainers(parts, shares, number)) {
                return ExitCode.REFUSED;
            }
            if (options.has("pty")) {
                return remote(shares.get(0), number).runOnTerminal(plans.get(0).encode(0, false, List.of()));
            }
            if (!servesMpi) {
                return runTasks(plans, partOfNode(parts), shares, number, Optional.empty());
            }
            try (PmiExchange pmi = new PmiExchange(context, shares, openMpi)) {
                pmi.start();
                return runTasks(plans, partOfNode(parts), shares, number, Optional.of(pmi));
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

    private RemoteTasks remote(Slots.Share share, int number) {
        return new RemoteTasks(context, session.orElseThrow(), job, share.host(), id(number));
    }

    /** Returns whether all run, so that no task starts in a step whose image fails on one node. */
    private boolean startContainers(List<StepPart> parts, List<Slots.Share> shares, int number) {
        List<Integer> partOfNode = partOfNode(parts);
        List<ContainerStart> starts = IntStream.range(0, shares.size())
                .boxed()
                .flatMap(node -> container(parts.get(partOfNode.get(node))).stream()
                        .map(container -> new ContainerStart(context, remote(shares.get(node), number), container)))
                .toList();
        return starts.isEmpty() || ContainerStart.runAll(context, starts);
    }

    private int runTasks(
            List<StepPlan> plans,
            List<Integer> partOfNode,
            List<Slots.Share> shares,
            int number,
            Optional<PmiExchange> pmi) {
        StepPlan plan = plans.get(0);
        boolean single = shares.size() == 1 && shares.get(0).tasks() == 1;
        boolean allLocal = shares.size() == 1 && job.isLocal(shares.get(0).host());
        boolean direct = single
                && allLocal
                && !context.interactive()
                && plan.sharedFile("input").isEmpty();
        Optional<InputChunks> chunks =
                direct || !plan.forwardsInput() ? Optional.empty() : Optional.of(openInput(plan));
        Optional<ByteString> whole = chunks.flatMap(InputChunks::whole);
        boolean streamed = chunks.isPresent() && whole.isEmpty();
        return ExitGuard.run(context, this::stopAndWait, () -> {
            List<InputFeed> feeds = new ArrayList<>();
            for (int node = 0; node < shares.size(); node++) {
                JobAllocation.Host host = shares.get(node).host();
                int own = node;
                int part = partOfNode.get(node);
                List<String> pmiFields = pmi.map(
                                exchange -> exchange.fields(own, part, job.variable("SLURMD_NODENAME")))
                        .orElse(List.of());
                ByteString encoded = plans.get(part).encode(node, streamed, pmiFields);
                if (job.isLocal(host)) {
                    startLocal(number, encoded, whole);
                    feeds.add(InputFeed.local(program(), id(number)));
                } else {
                    RemoteTasks remote = remote(shares.get(node), number);
                    stops.add(remote::stop);
                    results.add(CompletableFuture.supplyAsync(
                            () -> remote.run(encoded, whole.orElse(ByteString.EMPTY)), this::spawn));
                    feeds.add(InputFeed.remote(context, session.orElseThrow(), job.taskOn(host), id(number)));
                }
                pmi.ifPresent(exchange -> results.get(own).thenAccept(code -> exchange.ended(own, code)));
            }
            if (streamed) {
                stream(chunks.orElseThrow(), feeds);
            }
            return awaitAll(plan, pmi.map(PmiExchange::aborted).orElseGet(CompletableFuture::new));
        });
    }

    private InputChunks openInput(StepPlan plan) {
        return plan.sharedFile("input")
                .filter(file -> plan.isShared("input"))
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

    /** Unique in the job, although every node can start steps. */
    private String id(int number) {
        return job.variable("SURESTATE_GROUP") + "." + job.variable("SURESTATE_INDEX") + "." + number;
    }

    private Path directory(int number) {
        return job.state().resolve(StepProtocol.STEP_DIRECTORY_PREFIX + id(number));
    }

    private int claimNumber() throws IOException {
        int number = 0;
        while (!directory(number).toFile().mkdir()) {
            if (!Files.isDirectory(directory(number))) {
                throw new IOException(directory(number) + ": cannot be created");
            }
            number++;
        }
        return number;
    }

    private Path program() {
        return Path.of(job.variable("SURESTATE_SCRIPTS"), StepProtocol.STEP_PROGRAM);
    }

    private void startLocal(int number, ByteString plan, Optional<ByteString> input) {
        Path directory = directory(number);
        write(directory.resolve(StepProtocol.PLAN_FILE), plan);
        input.ifPresent(data -> write(directory.resolve(StepProtocol.INPUT_FILE), data));
        stops.add(() -> write(directory.resolve(StepProtocol.STOP_FILE), ByteString.EMPTY));
        try {
            results.add(new ProcessBuilder(program().toString(), "run", id(number))
                    .inheritIO()
                    .start()
                    .onExit()
                    .thenApply(Process::exitValue));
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
