package io.surestate.bench.data;

import io.surestate.agent.dataset.DataSetCache;
import io.surestate.agent.dataset.DataSetStage;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.LauncherScripts;
import io.surestate.agent.launch.TaskView;
import io.surestate.agent.stage.Preparation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Times the agent's stage for data sets, from a task's arrival until it may start, in turns with {@code cp -a}. As root, the agent reads
 * as the account nobody.
 */
@Command(name = "DataSetCopy", description = "Compare the time of a data set's copy with that of cp -a.")
public final class DataSetCopy implements Callable<Integer> {
    private static final Program SHELL = new Program("sh", Program.Bounds.ofSystem(Duration.ofHours(1)));

    private static final String HUB_SCRIPT = """
            mkdir -p blobs snapshots/1 snapshots/2
            for n in 1 2 3 4; do
              head -c $(($2 / 4))M /dev/urandom >blobs/$n
              for snapshot in snapshots/*; do ln -s ../../blobs/$n $snapshot/shard-$n; done
            done""";

    /** Each script fills its directory, and has the megabytes in $2 and the number of small files in $3. */
    enum Sample {
        HUB("hub", "", HUB_SCRIPT),
        SNAPSHOT("hub", "snapshots/1", HUB_SCRIPT),
        LMDB("lmdb", "", "head -c $2M /dev/urandom >data.mdb; truncate -s 1T data.mdb"),
        SMALL(
                "small",
                "",
                "for n in $(seq 100); do mkdir $n; head -c $(($3 * 30)) /dev/urandom | split -a 6 -b 3000 - $n/; done");

        final String directory;
        final String part;
        final String script;

        Sample(String directory, String part, String script) {
            this.directory = directory;
            this.part = part;
            this.script = script;
        }
    }

    @Parameters(index = "0", paramLabel = "SOURCE", description = "Directory in which the samples are made and kept.")
    private Path source = Path.of("");

    @Parameters(index = "1", paramLabel = "TARGET", description = "Directory on a local disk.")
    private Path target = Path.of("");

    @Option(names = "--samples", split = ",", description = "Some of ${COMPLETION-CANDIDATES}.")
    private List<Sample> samples = List.of(Sample.values());

    @Option(names = "--mib", converter = IntegerArgument.Positive.class, description = "Size of the large samples.")
    private int mebibytes = 2_048;

    @Option(names = "--files", converter = IntegerArgument.Positive.class, description = "Number of small files.")
    private int files = 100_000;

    @Option(names = "--turns", converter = IntegerArgument.Positive.class, description = "Copies by each program.")
    private int turns = 5;

    @Option(names = "--before", description = "Shell command before each copy, which can empty the source's caches.")
    private String before = ":";

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path work = Files.createTempDirectory(target.toRealPath(), "copies");
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Path launcher = LauncherScripts.install(work.resolve("lib"));
            for (Sample sample : samples) {
                compare(sample, work, launcher, threads);
            }
        } finally {
            DurableFiles.removeTree(work);
        }
        return CommandLine.ExitCode.OK;
    }

    private void compare(Sample sample, Path work, Path launcher, ExecutorService threads)
            throws IOException, InterruptedException {
        Path home = source.toRealPath().resolve(sample.directory);
        if (!Files.exists(home)) {
            shell("umask 022; mkdir \"$1\"; cd \"$1\"; " + sample.script, home, mebibytes, files);
        }
        Path from = home.resolve(sample.part);
        // Without -L, the links of a snapshot would lead nowhere.
        String options = sample.part.isEmpty() ? "-a" : "-aL";
        Path to = work.resolve("copy");
        double[][] seconds = new double[2][turns];
        for (int run = 0; run < 2 * turns; run++) {
            // Each goes first in every other turn.
            int program = (run + run / 2) % 2;
            DurableFiles.removeTree(to);
            shell("sync -f \"$1\"; " + before, work);
            DataSetStage stage = stage(to, launcher, threads);
            long start = System.nanoTime();
            if (program == 0) {
                shell("cp $1 \"$2\" \"$3\"", options, from, to);
            } else {
                prepare(stage, from);
            }
            seconds[program][run / 2] = (System.nanoTime() - start) / 1e9;
        }
        Arrays.stream(seconds).forEach(Arrays::sort);
        System.out.printf(
                Locale.ROOT,
                "%-8s  cp %-3s %s  agent %s  ratio of the medians %.2f%n",
                sample,
                options,
                describe(seconds[0]),
                describe(seconds[1]),
                seconds[1][turns / 2] / seconds[0][turns / 2]);
    }

    private String describe(double[] sorted) {
        return String.format(Locale.ROOT, "%.2f s (%.2f to %.2f)", sorted[turns / 2], sorted[0], sorted[turns - 1]);
    }

    private static DataSetStage stage(Path cache, Path launcher, ExecutorService threads) throws IOException {
        Optional<Account> account = Tools.find().privileged() ? Account.find("nobody") : Optional.empty();
        DataSetCache.Settings settings =
                new DataSetCache.Settings(cache, Long.MAX_VALUE, launcher, cache, Duration.ZERO, () -> {});
        return new DataSetStage(
                new DataSetCache(settings, threads),
                task -> new TaskView(account, List.of(), List.of()),
                (_, _) -> cache,
                threads);
    }

    private static void prepare(DataSetStage stage, Path from) throws InterruptedException {
        DesiredTask.Builder task = DesiredTask.newBuilder();
        task.getGroupBuilder().addDataSetsBuilder().setName("sample").setPath(from.toString());
        while (stage.prepare(task.build()) instanceof Preparation.Waiting) {
            Thread.sleep(5);
        }
        if (stage.prepare(task.build()) instanceof Preparation.Failed failed) {
            throw new BenchmarkFailed(failed.reason());
        }
    }

    private static void shell(String script, Object... arguments) throws IOException {
        SHELL.execute(Stream.concat(
                        Stream.of("-ec", script, "sh"), Stream.of(arguments).map(Object::toString))
                .toList());
    }
}
