package io.surestate.agent.supervision;

import com.google.protobuf.ByteString;
import io.surestate.agent.launch.Exit;
import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.oci.ContainerPrograms;
import io.surestate.agent.output.InterleavedOutput;
import io.surestate.agent.output.OutputParts;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.InitContainers;
import io.surestate.api.Signals;
import io.surestate.api.Terminations;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.StoredOutput;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskReport;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Says why a task's program failed. */
record FailureReason(TaskGroup group, TaskDirectory directory, LaunchRecord launch) {
    private static final int SHELL_SIGNAL_BASE = 128;

    /** As Python, Perl, shells and coreutils report a missing file. */
    private static final List<Pattern> MISSING_FILE = Stream.of(
                    "No such file or directory: '([^'\\p{C}]{1,200})'",
                    "['\"]([^'\"\\p{C}]{1,200})['\"][^'\"]{0,20}No such file",
                    "(?:: cannot open |: )([^:\\p{C}]{1,200}): No such file")
            .map(Pattern::compile)
            .toList();

    /** The last words of runc and of catatonit, which exit with code 1 as a program may. */
    private static final Pattern RUNTIME_ERROR = Pattern.compile("level=error msg=\"runc run failed: (.*)\"$");

    private static final Pattern INIT_ERROR =
            Pattern.compile("\\(catatonit:\\d+\\): failed to exec pid1: (\\P{C}{1,200})$");
    private static final Pattern SETUP_ERROR = Pattern.compile("the set-up command failed with exit code \\d+$");

    private static final int RUNTIME_CHARS_MAX = 200;

    /** The end code and the text of a failure. */
    record Cause(EndCode code, String text) {}

    Cause of(Exit exit) {
        if (!launch.error().isEmpty()) {
            return new Cause(EndCode.END_CODE_LAUNCH_FAILED, "cannot be started: " + launch.error());
        }
        Optional<String> init = failedInit();
        if (init.isPresent()) {
            return new Cause(
                    EndCode.END_CODE_INIT_CONTAINER_FAILED,
                    "init container " + init.get() + ": "
                            + (exit.signal() == 0
                                    ? "exit code " + exit.code()
                                            + notStarted(initGroup(init.get()))
                                                    .map(Cause::text)
                                                    .orElse("")
                                    : "killed by signal " + exit.signal()));
        }
        if (exit.signal() != 0) {
            return new Cause(
                    EndCode.END_CODE_SIGNALLED,
                    "killed by signal " + exit.signal()
                            + Signals.name(exit.signal())
                                    .map(name -> " (" + name + ")")
                                    .orElse(""));
        }
        Cause cause =
                notStarted(group).orElseGet(() -> new Cause(Terminations.ofExit(exit.code(), 0), detail(exit.code())));
        return new Cause(cause.code(), "exit code " + exit.code() + cause.text());
    }

    /** Returns the end of a task's reason if one of its output files is incomplete, and otherwise the empty string. */
    static String unwritten(LaunchRecord launch) {
        return launch.unwritten()
                .filter(stream -> launch.error().isEmpty())
                .map(stream -> "; the output file of " + stream
                        + " could not be written (expected: free space and quota); ssctl job logs has the output")
                .orElse("");
    }

    /** Returns a failed task's report with the end of its output, if it has any that can be read. */
    static TaskReport withOutputTail(TaskReport report, TaskDirectory directory) {
        try {
            ByteString tail = InterleavedOutput.end(directory.output(), AgentLimits.OUTPUT_TAIL_BYTES_MAX);
            return tail.isEmpty()
                    ? report
                    : report.toBuilder()
                            .setOutputTail(StoredOutput.newBuilder().setData(tail))
                            .build();
        } catch (IOException unreadable) {
            return report;
        }
    }

    private Optional<String> failedInit() {
        try {
            return Optional.of(Files.readString(directory.failedInit()).strip());
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private TaskGroup initGroup(String name) {
        return group.getInitContainersList().stream()
                .filter(init -> init.getName().equals(name))
                .findFirst()
                .map(init -> InitContainers.asGroup(group, init))
                .orElse(TaskGroup.getDefaultInstance());
    }

    /** Why the program of this container never ran. */
    private Optional<Cause> notStarted(TaskGroup container) {
        if (group.getImage().isEmpty()) {
            return Optional.empty();
        }
        String line = lastError();
        Matcher init = INIT_ERROR.matcher(line);
        if (init.find()) {
            return Optional.of(new Cause(
                    EndCode.END_CODE_COMMAND_NOT_RUNNABLE,
                    ": cannot be run: " + program(container) + ": " + init.group(1)));
        }
        return RUNTIME_ERROR.matcher(line).results().findFirst().map(match -> {
            String text = match.group(1).replace("\\\"", "\"").replaceAll("\\p{C}", " ");
            // The end names the cause.
            return new Cause(
                    EndCode.END_CODE_LAUNCH_FAILED,
                    ": the container did not start: "
                            + (text.length() > RUNTIME_CHARS_MAX
                                    ? "..." + text.substring(text.length() - RUNTIME_CHARS_MAX)
                                    : text));
        });
    }

    private static String program(TaskGroup container) {
        if (container.getCommandCount() == 0 || container.getImageEntrypoint()) {
            return "its program";
        }
        return container.getCommand(0).equals(BatchSupervisor.PROGRAM)
                ? "its script"
                : BatchSupervisor.program(container.getCommand(0));
    }

    private String detail(int code) {
        Matcher setup = SETUP_ERROR.matcher(lastError());
        if (group.hasSetup() && setup.find()) {
            return ": " + setup.group();
        }
        String program = program(group);
        Optional<String> missing = missingFile().filter(file -> !file.equals(program));
        if (missing.isPresent()) {
            return ": no such file: " + missing.get() + workingDirectoryHint();
        }
        return switch (code) {
            case ContainerPrograms.NOT_FOUND ->
                ": command not found: " + program + ", or one that it runs" + workingDirectoryHint();
            case ContainerPrograms.NOT_RUNNABLE ->
                ": cannot be run: " + program + ", or one that it runs" + workingDirectoryHint();
            default ->
                Signals.name(code - SHELL_SIGNAL_BASE)
                        .map(name -> " (a shell's code for " + name + ")")
                        .orElse("");
        };
    }

    private String lastError() {
        boolean merged = !group.getOutput().isEmpty()
                && (group.getError().isEmpty() || group.getError().equals(group.getOutput()));
        return new OutputParts(directory.output(), merged ? "stdout" : "stderr").lastLine();
    }

    private Optional<String> missingFile() {
        String line = lastError();
        return MISSING_FILE.stream()
                .flatMap(pattern -> pattern.matcher(line).results())
                .map(match -> match.group(1))
                .findFirst();
    }

    private String workingDirectoryHint() {
        String named = launch.inSubmitDirectory() ? group.getSubmitDir() : group.getWorkingDir();
        String otherwise = group.getImageWorkingDir()
                ? "the image's"
                : directory.work()
                        + (group.getUpload().isEmpty()
                                ? ", which starts empty"
                                : ", which has the upload without what .gitignore and --exclude name");
        return " (working directory: " + (named.isEmpty() ? otherwise : named) + ")";
    }
}
