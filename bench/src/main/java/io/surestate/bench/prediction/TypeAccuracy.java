package io.surestate.bench.prediction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.api.v1.Classification;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeSource;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.command.CliException;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.classify.TypeClassifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Classifies labelled public job files, which it reads from the user's clones. */
@Command(name = "TypeAccuracy", description = "Precision and coverage of recognized job types on public job files.")
public final class TypeAccuracy implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "LIST",
            description = "Repository, commit, path and label, separated by tabs.")
    private Path list = Path.of("");

    @Parameters(
            index = "1",
            paramLabel = "CLONES",
            description = "Directory with a git clone at OWNER/NAME for each repository.")
    private Path clones = Path.of("");

    @Option(names = "--verbose", description = "Also list each file's label, answer and reason.")
    private boolean verbose;

    private final TypeScore classifier = new TypeScore();
    private final TypeScore hasGpu = new TypeScore();
    private final Set<String> repositories = new TreeSet<>();
    private int classified;
    private int refused;
    private int skipped;

    private record Labelled(String repository, String commit, String path, JobType label) {
        static Labelled parse(String line) {
            String[] fields = line.split("\t", -1);
            return Stream.of(JobType.values())
                    .filter(type -> fields.length == 4 && type.name().equals("JOB_TYPE_" + fields[3]))
                    .filter(type -> fields[1].matches("[0-9a-f]{40}"))
                    .findFirst()
                    .map(type -> new Labelled(fields[0], fields[1], fields[2], type))
                    .orElseThrow(() -> new BenchmarkFailed(
                            "LIST: \"" + line + "\" (expected: repository, commit, path and type)"));
        }

        String where() {
            return repository + ":" + path;
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Files.isRegularFile(list)) {
            throw new BenchmarkFailed("LIST: " + list + " (expected: a file)");
        }
        PrintWriter out = spec.commandLine().getOut();
        List<Labelled> files = Files.readAllLines(list).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Labelled::parse)
                .toList();
        for (Labelled file : files) {
            score(file, out);
        }
        out.println(files.size() + " files: " + skipped + " skipped, " + refused + " refused by the translation, "
                + classified + " classified from " + repositories.size() + " repositories");
        if (classified == 0) {
            throw new BenchmarkFailed("no file was classified (expected: clones in " + clones + ")");
        }
        out.println("classifier: " + classifier.summary());
        out.println("has a GPU:  " + hasGpu.summary());
        out.print(classifier.confusion());
        out.flush();
        return 0;
    }

    private void score(Labelled file, PrintWriter out) throws IOException, InterruptedException {
        Optional<String> text = read(file);
        if (text.isEmpty()) {
            skipped++;
            out.println("skipped " + file.where() + ": no clone with commit " + file.commit());
            return;
        }
        Job job;
        try {
            job = JobFileTranslation.translate(file.path(), text.get());
        } catch (CliException | ManifestException refusal) {
            refused++;
            out.println("refused " + file.repository() + ": "
                    + String.valueOf(refusal.getMessage()).lines().findFirst().orElse(""));
            return;
        }
        classified++;
        repositories.add(file.repository());
        Classification answer = TypeClassifier.classify(job, new StatedTypes());
        JobType given = answer.getSource() == TypeSource.TYPE_SOURCE_RECOGNIZED ? answer.getType() : TypeScore.NONE;
        classifier.add(file.label(), given);
        boolean gpu = job.getSpec().getGroupsList().stream()
                .anyMatch(group -> group.getResources().getDevicesCount() > 0);
        hasGpu.add(file.label(), gpu ? JobType.JOB_TYPE_AI_TRAINING : JobType.JOB_TYPE_BATCH);
        if (verbose) {
            out.println(TypeScore.name(file.label()) + " as " + TypeScore.name(given) + " " + file.where() + ": "
                    + answer.getReason());
        }
    }

    private Optional<String> read(Labelled file) throws IOException, InterruptedException {
        Process git = new ProcessBuilder(
                        "git",
                        "-C",
                        clones.resolve(file.repository()).toString(),
                        "cat-file",
                        "blob",
                        file.commit() + ":" + file.path())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String text = new String(git.getInputStream().readAllBytes(), UTF_8);
        return git.waitFor() == 0 ? Optional.of(text) : Optional.empty();
    }
}
