package io.surestate.agent.launch;

import io.surestate.agent.checkpoint.EarlierStep;
import io.surestate.agent.files.FileAccess;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.ShellWords;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Makes a task copy the step of an earlier job into its own checkpoint directory before its program starts. The copy is the task's own
 * work, so it has the task's rights and ends with it. It shares no file with the earlier job. This may hang with either directory.
 */
record ResumeCopy(CheckpointSetup setup, TaskDirectory directory, CompletableFuture<Void> givenUp) {
    /** The first task of an elastic group makes this file in its directory once it has copied the steps of all. */
    private static final String COPIED = ".resumed";

    /** The listings differ if the earlier job still runs, and deletes the step during the copy. */
    private static final String FUNCTIONS = """
            PATH=/usr/bin:/bin:$PATH LC_ALL=C
            copy() {
              [ ! -e "$to/$1/$step" ] || return 0
              fresh=$to/$1/.resuming-$SURESTATE_EPOCH
              rm -rf "$to/$1"/.resuming-*
              before=$(ls -ALR "$from/$1/$step") && cp -RL "$from/$1/$step" "$fresh" && [ "$before" = "$(ls -ALR "$from/$1/$step")" ] &&
                { find "$fresh" -type f -exec sync {} + 2>/dev/null; mv "$fresh" "$to/$1/$step"; } && return 0
              echo "surestate: cannot copy the checkpoint $from/$1/$step (expected: a step that stays, and room for it)" >&2
              rm -rf "$fresh"
              exit 1
            }
            exists() { [ -e "$1" ]; }
            """;

    /** Throws if the step is neither in the task's directory nor in that of the earlier job. */
    void addTo(Launch launch) throws IOException {
        DesiredTask task = setup.task();
        TaskRef ref = task.getAllocation().getTask();
        FileAccess files = setup.settings().shares().helpers().forTask(setup.account());
        EarlierStep earlier = new EarlierStep(
                setup.settings().jobCheckpoints(task, task.getResumeSource()), task.getResumeSource(), files);
        Path to = setup.settings().jobCheckpoints(task).resolve(ref.getGroup());
        boolean isElastic = task.getGroup().getMinCount() > 0;
        boolean inContainer = !task.getGroup().getImage().isEmpty();
        boolean hasStep = files.exists(to.resolve(ref.getIndex() + "/" + task.getResumeStep()));
        String work;
        if (isElastic && !inContainer) {
            work = ofElasticGroup(earlier, to, files);
        } else {
            if (!hasStep && isElastic && !earlier.holders(ref.getGroup()).contains(ref.getIndex())) {
                return;
            }
            if (!hasStep) {
                earlier.require(ref.getGroup(), ref.getIndex());
                launch.addReadOnlyVolume(Objects.requireNonNull(
                        earlier.of(ref.getGroup(), ref.getIndex()).getParent()));
            }
            // A program may read the steps of its peers at once, unless it is in a container, which shows it only its
            // own.
            work = "copy " + ref.getIndex() + "\n"
                    + (inContainer ? "" : """
                    index=0
                    while [ $index -lt %d ]; do
                      if exists "$to/$index"/[1-9]*; then index=$((index + 1)); else sleep 0.2; fi
                    done
                    """.formatted(task.getGroup().getCount()));
        }
        launch.addPrologue("from=%s to=%s step=%d\n"
                        .formatted(
                                ShellWords.quote(
                                        earlier.job().resolve(ref.getGroup()).toString()),
                                ShellWords.quote(to.toString()),
                                task.getResumeStep())
                + FUNCTIONS
                + work);
    }

    /** Its first task is the only one that is sure to run, so it copies for all tasks of the earlier job. */
    private String ofElasticGroup(EarlierStep earlier, Path to, FileAccess files) throws IOException {
        TaskRef ref = setup.task().getAllocation().getTask();
        if (ref.getIndex() > 0 || files.exists(to.resolve("0").resolve(COPIED))) {
            // A pattern makes a network file system list the directory again.
            return "until exists \"$to/0\"/" + COPIED + "*; do sleep 0.2; done\n";
        }
        List<Integer> holders = earlier.holders(ref.getGroup());
        for (int index : holders) {
            setup.createFor(index, directory, givenUp);
        }
        return "for index in %s; do copy $index; done\n: >\"$to/0/%s\"\n"
                .formatted(holders.stream().map(String::valueOf).collect(Collectors.joining(" ")), COPIED);
    }
}
