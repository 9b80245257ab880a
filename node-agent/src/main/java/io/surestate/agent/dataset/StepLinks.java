package io.surestate.agent.dataset;

import io.surestate.agent.checkpoint.EarlierStep;
import io.surestate.agent.files.FileAccess;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.launch.TaskView;
import io.surestate.api.v1.CheckpointGroup;
import io.surestate.api.v1.DataSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Gathers the parts of a checkpoint step as links in a temporary directory, which is then copied like any data set. It may hang. */
final class StepLinks implements AutoCloseable {
    private final Path directory;

    StepLinks() throws IOException {
        this.directory = open(Files.createTempDirectory("surestate-step-").toRealPath());
    }

    /** Returns what the task's variable names within the copy. */
    static Path within(Path copy, DataSet dataSet) {
        return dataSet.hasSource() && !dataSet.getAllTasks()
                ? copy.resolve(Long.toString(dataSet.getSource().getStep()))
                : copy;
    }

    /** Makes the links. The path of the data set is the directory with all checkpoints of its job. */
    void fill(DataSet dataSet, FileAccess files) throws IOException {
        EarlierStep step = new EarlierStep(Path.of(dataSet.getPath()), dataSet.getSource(), files);
        for (CheckpointGroup group : dataSet.getSource().getGroupsList()) {
            List<Integer> holders = step.holders(group.getName());
            if (!dataSet.getAllTasks()) {
                Files.createSymbolicLink(within(directory, dataSet), step.of(group.getName(), holders.getFirst()));
                return;
            }
            Path parent = open(Files.createDirectory(directory.resolve(group.getName())));
            for (int index : holders) {
                Files.createSymbolicLink(parent.resolve(Integer.toString(index)), step.of(group.getName(), index));
            }
        }
    }

    private static Path open(Path directory) throws IOException {
        return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    String path() {
        return directory.toString();
    }

    /** Adds the links to what a task may read. Where they lead is checked as for any link. */
    TaskView addTo(TaskView view) {
        return new TaskView(
                view.account(),
                view.hidden(),
                Stream.concat(view.shown().stream(), Stream.of(directory)).toList());
    }

    @Override
    public void close() throws IOException {
        DurableFiles.removeTree(directory);
    }
}
