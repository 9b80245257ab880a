package io.surestate.agent.stage;

import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Mount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A task whose program is about to start, and what the stages add to it. Not thread-safe. */
public final class Launch {
    private final DesiredTask task;
    private final Path workDirectory;
    private final List<Path> volumes = new ArrayList<>();
    private final List<Instruction> instructions = new ArrayList<>();
    private final Map<Integer, Container> containers = new HashMap<>();

    /** The task gets these, and each of its containers also the mounts below. */
    private final Map<String, String> sharedVariables = new LinkedHashMap<>();

    private final List<Mount> sharedMounts = new ArrayList<>();

    private final List<Path> readOnlyVolumes = new ArrayList<>();
    private final StringBuilder prologue = new StringBuilder();

    /** One instruction to {@code launcher.pl}. */
    public record Instruction(String kind, String value) {}

    /**
     * What one container gets.
     *
     * @param configFile where its runtime configuration must be written, as it holds secrets; empty = in its bundle
     */
    public record Container(Map<String, String> variables, List<Mount> mounts, Optional<Path> configFile) {
        static final Container PLAIN = new Container(Map.of(), List.of(), Optional.empty());
    }

    public Launch(DesiredTask task, Path workDirectory) {
        this.task = task;
        this.workDirectory = workDirectory;
    }

    public DesiredTask task() {
        return task;
    }

    public String allocationId() {
        return task.getAllocation().getId();
    }

    /** Belongs to the task's account. */
    public Path workDirectory() {
        return workDirectory;
    }

    /** Mounts a path of the node into the task's containers, at the same path, whatever {@code drivers.mounts} allows. */
    public void addVolume(Path path) {
        volumes.add(path);
    }

    /** Works like {@link #addVolume}, but the containers cannot write there. */
    public void addReadOnlyVolume(Path path) {
        readOnlyVolumes.add(path);
    }

    public List<Path> readOnlyVolumes() {
        return List.copyOf(readOnlyVolumes);
    }

    /** Adds lines for {@code sh} that the task runs before its program. If they fail, the task does. */
    public void addPrologue(String lines) {
        prologue.append("(\n").append(lines).append(") </dev/null || exit\n");
    }

    /** Returns the command that runs the prologues, and then becomes the program. */
    public List<String> withPrologue(List<String> program) {
        return prologue.isEmpty()
                ? program
                : Stream.concat(Stream.of("/bin/sh", "-c", prologue + "exec \"$@\"", "surestate"), program.stream())
                        .toList();
    }

    public List<Path> volumes() {
        return List.copyOf(volumes);
    }

    /**
     * Shows the task a directory that the agent has made for it, and names that in a variable.
     *
     * @param inContainer is where each of its containers has the directory
     */
    public void addDirectory(String variable, Path source, String inContainer, boolean readOnly) {
        if (task.getGroup().getImage().isEmpty()) {
            addInstruction("expose", source.toString());
            sharedVariables.put(variable, source.toString());
        } else {
            sharedVariables.put(variable, inContainer);
            sharedMounts.add(Mount.newBuilder()
                    .setSource(source.toString())
                    .setTarget(inContainer)
                    .setReadOnly(readOnly)
                    .build());
        }
    }

    /** Returns a task's variables with the programs of its set-up first in {@code PATH}. */
    public Map<String, String> withSetupPath(Map<String, String> environment) {
        Map<String, String> changed = new LinkedHashMap<>(environment);
        Optional.ofNullable(sharedVariables.get(TaskPaths.SETUP_VARIABLE)).ifPresent(directory -> {
            changed.put(TaskPaths.SETUP_VARIABLE, directory);
            changed.merge("PATH", directory + "/bin", (rest, first) -> first + ":" + rest);
        });
        return changed;
    }

    /** Does the same read-only, but the variable names a file in the directory, which the agent may replace. */
    public void addFile(String variable, Path directory, String name, String inContainer) {
        addDirectory(variable, directory, inContainer, true);
        sharedVariables.merge(variable, "/" + name, String::concat);
    }

    /** Returns the variables that name those directories. */
    public Map<String, String> variables() {
        return new LinkedHashMap<>(sharedVariables);
    }

    public void addInstruction(String kind, String value) {
        instructions.add(new Instruction(kind, value));
    }

    public List<Instruction> instructions() {
        return List.copyOf(instructions);
    }

    /** Sets what a container gets. The init containers count from 0, and the main one follows them. */
    public void setContainer(int position, Container container) {
        containers.put(position, container);
    }

    public Container container(int position) {
        Container own = containers.getOrDefault(position, Container.PLAIN);
        Map<String, String> variables = new LinkedHashMap<>(own.variables());
        variables.putAll(sharedVariables);
        return new Container(
                variables,
                Stream.concat(sharedMounts.stream(), own.mounts().stream()).toList(),
                own.configFile());
    }
}
