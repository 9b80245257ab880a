package io.surestate.api.task;

import io.surestate.api.ImageName;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the paths of its node that a task names, and names the condition of a node on which such a path hangs. Pure. */
public final class TaskPaths {
    /** Stands for the agent's default directory of checkpoints, whose path the servers do not know. */
    public static final String CHECKPOINT_DIR = "checkpointDir";

    public static final String CONDITION_PREFIX = "filesystem:";

    /** This variable names a task's directory on a local disk. */
    public static final String STORAGE_VARIABLE = "SURESTATE_STORAGE_DIR";

    /** This variable names the directory that a set-up command fills. */
    public static final String SETUP_VARIABLE = "SURESTATE_SETUP_DIR";

    private TaskPaths() {}

    /** Returns absolute paths and perhaps {@link #CHECKPOINT_DIR}. What only the task's program opens is not among them. */
    public static List<String> of(TaskGroup group, Optional<CheckpointPolicy> checkpoint) {
        boolean onHost = group.getImage().isEmpty();
        String directory = onHost && !group.getWorkingDir().isEmpty() ? group.getWorkingDir() : group.getSubmitDir();
        List<String> paths = new ArrayList<>();
        Stream.of(group.getOutput(), group.getError())
                .filter(file -> !file.isEmpty())
                .forEach(
                        file -> paths.add(file.startsWith("/") || directory.isEmpty() ? file : directory + "/" + file));
        if (onHost || !paths.isEmpty()) {
            paths.add(directory);
        }
        group.getCommandList().stream().findFirst().filter(program -> onHost).ifPresent(paths::add);
        addContainer(paths, group.getImage(), group.getMountsList());
        group.getInitContainersList().forEach(init -> addContainer(paths, init.getImage(), init.getMountsList()));
        group.getVendorsList().forEach(variant -> addContainer(paths, variant.getImage(), List.of()));
        group.getDataSetsList().forEach(dataSet -> paths.add(dataSet.getPath()));
        paths.addAll(group.getSetup().getFilesList());
        paths.removeIf(path -> !path.startsWith("/"));
        Stream.concat(
                        checkpoint.map(CheckpointPolicy::getWhere).stream(),
                        group.getDataSetsList().stream()
                                .filter(DataSet::hasSource)
                                .map(dataSet -> dataSet.getSource().getWhere()))
                .forEach(where -> paths.add(where.isEmpty() ? CHECKPOINT_DIR : where));
        return paths.stream().map(TaskPaths::normalize).toList();
    }

    /** Works on the text, since a path of the node need not be valid in the server's locale. */
    public static String normalize(String path) {
        Deque<String> names = new ArrayDeque<>();
        for (String name : path.split("/", -1)) {
            if (name.equals("..")) {
                names.pollLast();
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        return (path.startsWith("/") ? "/" : "") + String.join("/", names);
    }

    private static void addContainer(List<String> paths, String image, List<Mount> mounts) {
        ImageName.parse(image).map(ImageName::path).ifPresent(paths::add);
        mounts.forEach(mount -> paths.add(mount.getSource()));
    }

    /** Returns whether a path is the directory or lies below it. */
    public static boolean isWithin(String path, String directory) {
        return path.startsWith(directory)
                && (path.length() == directory.length() || path.charAt(directory.length()) == '/');
    }

    /** Returns the name of the condition for a path that hangs, such as {@code filesystem:/home}. */
    public static String condition(String path) {
        String name = CONDITION_PREFIX + path.replaceAll("\\p{C}", "?");
        return name.substring(0, Math.min(name.length(), ApiLimits.NAME_CHARS_MAX));
    }

    /** Returns the paths that hang on a node. */
    public static List<String> hung(NodeStatus status) {
        return status.getConditionsCount() == 0
                ? List.of()
                : status.getConditionsList().stream()
                        .map(NodeCondition::getName)
                        .filter(name -> name.startsWith(CONDITION_PREFIX))
                        .map(name -> name.substring(CONDITION_PREFIX.length()))
                        .toList();
    }
}
