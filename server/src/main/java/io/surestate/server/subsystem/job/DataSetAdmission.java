package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;
import java.util.HashSet;
import java.util.Set;

/** Validates the data sets of a job. Only a node can tell whether their paths exist. */
final class DataSetAdmission {
    private DataSetAdmission() {}

    /** Paths are normalized, so that two spellings of one share a copy. */
    static void admit(TaskGroup.Builder group) {
        String at = "groups." + group.getName() + ".dataSets";
        Problems.range(at + " entries", group.getDataSetsCount(), 0, StagingLimits.DATA_SETS_MAX);
        Set<String> names = new HashSet<>();
        for (int index = 0; index < group.getDataSetsCount(); index++) {
            DataSet dataSet = group.getDataSets(index);
            Problems.require(Names.labelProblem(at + ".name", dataSet.getName()));
            if (!names.add(dataSet.getName())) {
                throw Problems.invalid(Names.message(at + ".name", dataSet.getName(), "each name once"));
            }
            if (!dataSet.getCheckpoint().isEmpty()) {
                if (!dataSet.getPath().isEmpty() || !dataSet.getVersion().isEmpty()) {
                    throw Problems.invalid(at + ".checkpoint: given with path or version (expected: only one of them)");
                }
                continue;
            }
            if (dataSet.getAllTasks()) {
                throw Problems.invalid(at + ".allTasks: true (expected: only with checkpoint)");
            }
            JobAdmission.absolutePath(at + ".path", dataSet.getPath());
            String path = TaskPaths.normalize(dataSet.getPath());
            if (path.length() <= 1) {
                throw Problems.invalid(Names.message(
                        at + ".path", dataSet.getPath(), "the absolute path of a directory or file below /"));
            }
            String version = dataSet.getVersion();
            if (version.isBlank() || version.length() > StagingLimits.VERSION_CHARS_MAX) {
                throw Problems.invalid(Names.message(
                        at + ".version",
                        version,
                        "1 to " + StagingLimits.VERSION_CHARS_MAX + " characters that change whenever the files do"));
            }
            group.setDataSets(index, dataSet.toBuilder().setPath(path));
        }
    }
}
