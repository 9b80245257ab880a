package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.StagedFiles;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.Setup;
import io.surestate.api.v1.TaskGroup;
import io.surestate.server.api.Problems;
import java.util.List;

/** Validates the set-up command of a group. Only a node can tell whether its files exist. */
final class SetupAdmission {
    private SetupAdmission() {}

    static void check(TaskGroup.Builder group) {
        if (!group.hasSetup()) {
            return;
        }
        String at = "groups." + group.getName() + ".setup";
        Setup setup = group.getSetup();
        if (setup.getCommand().isBlank()) {
            throw Problems.invalid(at + ".command: empty (expected: a script that fills $SURESTATE_SETUP_DIR)");
        }
        Problems.noNul(at + ".command", setup.getCommand());
        Problems.range(at + ".command characters", setup.getCommand().length(), 1, StagingLimits.SETUP_CHARS_MAX);
        Problems.range(at + ".files entries", setup.getFilesCount(), 0, StagingLimits.SETUP_FILES_MAX);
        boolean hasDirectory = StagedFiles.areNeededBy(group)
                || (group.getImage().isEmpty() && !(group.getWorkingDir() + group.getSubmitDir()).isEmpty());
        for (String file : setup.getFilesList()) {
            Problems.noNul(at + ".files", file);
            Problems.length(at + ".files", file, ApiLimits.REASON_CHARS_MAX);
            if (file.isEmpty() || List.of(file.split("/")).contains("..")) {
                throw Problems.invalid(Names.message(at + ".files", file, "the path of a file, without .."));
            }
            if (!file.startsWith("/") && !hasDirectory) {
                throw Problems.invalid(
                        Names.message(at + ".files", file, "a file of an upload, or an absolute path on the node"));
            }
        }
    }
}
