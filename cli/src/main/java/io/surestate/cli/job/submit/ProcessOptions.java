package io.surestate.cli.job.submit;

import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.command.output.OutputFormat;
import io.surestate.slurm.batch.DataSetOption;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Declares the options for the environment, directory and output files of tasks. */
final class ProcessOptions {
    @Option(
            names = {"-e", "--env"},
            paramLabel = "NAME[=VALUE]",
            description = "Set an environment variable for the tasks, by default to its value here; may be repeated.")
    private List<String> env = List.of();

    @Option(
            names = "--secret",
            paramLabel = SecretOption.SYNTAX,
            description =
                    "Give the tasks a secret as a variable, by default its name in capitals, or as a file in $SURESTATE_SECRETS_DIR; may be repeated.")
    private List<String> secrets = List.of();

    @Option(
            names = "--chdir",
            paramLabel = "DIR",
            description =
                    "Working directory on the nodes. Default: the task's own; for a script, the current one if the node has it.")
    private Optional<String> chdir = Optional.empty();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE|FORMAT",
            completionCandidates = Formats.class,
            description =
                    "File on the node for the tasks' output, such as out/%%x-%%j.log; or the format of this command's: table, json, yaml or name. Repeat it for both.")
    private List<String> output = List.of();

    @Option(names = "--error", paramLabel = "FILE", description = "File for standard error. Default: that of --output.")
    private Optional<String> error = Optional.empty();

    @Option(
            names = "--input",
            paramLabel = "JOB[:PATH]",
            description =
                    "Wait for this job or array to succeed, and copy a file or directory that it left to inputs/JOB; may be repeated.")
    private List<String> inputs = List.of();

    @Option(
            names = "--data-set",
            paramLabel = DataSetOption.SYNTAX,
            description =
                    "Give the tasks a read-only copy of a directory on shared storage, in $SURESTATE_DATA_NAME; may be repeated.")
    private List<String> dataSets = List.of();

    @Option(
            names = "--checkpoint-input",
            paramLabel = "NAME=JOB[@STEP]",
            description =
                    "Give the tasks a read-only copy of a committed checkpoint of a job of yours, in $SURESTATE_DATA_NAME; may be repeated.")
    private List<String> checkpoints = List.of();

    @Option(
            names = "--setup",
            paramLabel = "SCRIPT",
            description =
                    "Shell command that installs into $SURESTATE_SETUP_DIR. Each node runs it once, and keeps the result for later jobs.")
    private Optional<String> setup = Optional.empty();

    @Option(
            names = "--setup-file",
            paramLabel = "FILE",
            description =
                    "A file in the upload or on the node, such as a lock file, whose change runs --setup again; may be repeated.")
    private List<String> setupFiles = List.of();

    /** Lists the values of {@code --output} that are not files. */
    static final class Formats implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(OutputFormat.values())
                    .map(format -> format.name().toLowerCase(Locale.ROOT))
                    .iterator();
        }
    }

    OutputFormat format() {
        return output.stream()
                .flatMap(word -> asFormat(word).stream())
                .reduce(OutputFormat.TABLE, (earlier, later) -> later);
    }

    private static Optional<OutputFormat> asFormat(String word) {
        return Stream.of(OutputFormat.values())
                .filter(format -> format.name().equalsIgnoreCase(word))
                .findFirst();
    }

    void applyFiles(TaskGroup.Builder group, Submitter submitter) {
        chdir.map(submitter::absolute).ifPresent(group::setWorkingDir);
        error.ifPresent(group::setError);
        for (String input : inputs) {
            String[] parts = input.split(":", 2);
            group.addInputsBuilder().setJob(parts[0]).setPath(parts.length == 2 ? parts[1] : "");
        }
        dataSets.forEach(text -> group.addAllDataSets(DataSetOption.parse(text, submitter)));
        for (String checkpoint : checkpoints) {
            String[] parts = checkpoint.split("=", 2);
            if (parts.length < 2 || parts[1].isEmpty()) {
                throw Values.bad("--checkpoint-input", checkpoint, "NAME=JOB[@STEP], such as model=train@200");
            }
            group.addDataSetsBuilder().setName(parts[0]).setCheckpoint(parts[1]);
        }
        setup.ifPresent(command -> group.getSetupBuilder().setCommand(command));
        setupFiles.forEach(file -> group.getSetupBuilder().addFiles(file));
        secrets.stream().map(SecretOption::parse).forEach(group::addSecrets);
        for (String word : output) {
            // A bare word is more likely a mistyped format than a file.
            if (!word.matches("[A-Za-z]*")) {
                group.setOutput(word);
            } else if (asFormat(word).isEmpty()) {
                throw Values.bad("--output", word, "table, json, yaml or name, or a file such as ./" + word);
            }
        }
    }

    Map<String, String> variables(Submitter submitter) {
        Map<String, String> variables = new TreeMap<>();
        for (String item : env) {
            String[] parts = item.split("=", 2);
            variables.put(parts[0], parts.length == 2 ? parts[1] : inherited(item, submitter));
        }
        return variables;
    }

    private static String inherited(String name, Submitter submitter) {
        if (!submitter.environment().containsKey(name)) {
            submitter.warn("--env " + name + ": not exported by your shell, so the tasks get an empty value");
        }
        return submitter.environment().getOrDefault(name, "");
    }

    void applyEnvironment(TaskGroup.Builder group, Submitter submitter) {
        Map<String, String> variables = variables(submitter);
        List<EnvVar> kept = group.getEnvList().stream()
                .filter(earlier -> !variables.containsKey(earlier.getName()))
                .toList();
        group.clearEnv().addAllEnv(kept);
        variables.forEach((name, value) -> group.addEnvBuilder().setName(name).setValue(value));
    }
}
