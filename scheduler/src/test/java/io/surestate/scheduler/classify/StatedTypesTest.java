package io.surestate.scheduler.classify;

import static io.surestate.api.v1.JobType.JOB_TYPE_BATCH;
import static io.surestate.api.v1.JobType.JOB_TYPE_HPC;
import static io.surestate.api.v1.JobType.JOB_TYPE_INFERENCE;
import static io.surestate.api.v1.JobType.JOB_TYPE_SERVICE;
import static io.surestate.scheduler.classify.TypeClassifierTest.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StatedTypesTest {
    private static final int WINDOW = 20;
    private static final Job OPAQUE = job(1, 1, "python", "main.py");

    private final StatedTypes history = new StatedTypes(WINDOW);

    private static Job typed(Job job, JobType type, TypeSource source) {
        Job.Builder typed = job.toBuilder();
        typed.getSpecBuilder().getClassificationBuilder().setType(type).setSource(source);
        return typed.build();
    }

    private static void finish(StatedTypes model, Job job) {
        model.observe(job, List.of()).ifPresent(model::learn);
    }

    private void state(Job job, JobType type) {
        finish(history, typed(job, type, TypeSource.TYPE_SOURCE_STATED));
    }

    private JobType typeOf(Job job) {
        return TypeClassifier.classify(job, history).getType();
    }

    @Test
    void learnsFromStatementsButNotFromItsOwnAnswers() {
        finish(history, typed(OPAQUE, JOB_TYPE_HPC, TypeSource.TYPE_SOURCE_RECOGNIZED));
        assertThat(typeOf(OPAQUE)).isEqualTo(JOB_TYPE_BATCH);
        state(OPAQUE, JOB_TYPE_HPC);
        assertThat(typeOf(OPAQUE)).isEqualTo(JOB_TYPE_HPC);
    }

    @Test
    void oneOutlierSilencesAKindAndTwoChangeIt() {
        for (int run = 0; run < 100; run++) {
            state(OPAQUE, JOB_TYPE_HPC);
        }
        state(OPAQUE, JOB_TYPE_INFERENCE);
        assertThat(history.of(OPAQUE)).isEmpty();
        state(OPAQUE, JOB_TYPE_INFERENCE);
        assertThat(typeOf(OPAQUE)).isEqualTo(JOB_TYPE_INFERENCE);
    }

    @Test
    void aTenantTeachesOnlyItself() {
        state(OPAQUE.toBuilder().setTenant("other").build(), JOB_TYPE_SERVICE);
        assertThat(history.of(OPAQUE)).isEmpty();
    }

    @Test
    void historyOutweighsALauncherUnlessItIsTheBatchOfOldClients() {
        Job launched = job(0, 4, "mpirun", "./a.out");
        state(launched, JOB_TYPE_BATCH);
        state(launched, JOB_TYPE_BATCH);
        assertThat(typeOf(launched)).isEqualTo(JOB_TYPE_HPC);
        state(launched, JOB_TYPE_INFERENCE);
        state(launched, JOB_TYPE_INFERENCE);
        assertThat(typeOf(launched)).isEqualTo(JOB_TYPE_INFERENCE);
    }

    @Test
    void aModelOfTheNewestJobsAnswersAsOneOfAllAndBothAreBounded() {
        List<Job> kinds = "abcdefghijklmnopqrstuvwxyz"
                .chars()
                .mapToObj(name -> job(0, 1, Character.toString(name)))
                .toList();
        SplittableRandom random = new SplittableRandom(1);
        List<Job> finished = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            Job next = typed(
                    kinds.get(random.nextInt(kinds.size())),
                    random.nextBoolean() ? JOB_TYPE_HPC : JOB_TYPE_SERVICE,
                    random.nextInt(4) == 0 ? TypeSource.TYPE_SOURCE_RECOGNIZED : TypeSource.TYPE_SOURCE_STATED);
            finished.add(next);
            finish(history, next);
            StatedTypes fresh = new StatedTypes(WINDOW);
            finished.stream().skip(Math.max(0, finished.size() - WINDOW)).forEach(job -> finish(fresh, job));
            assertThat(kinds.stream().map(fresh::of).toList())
                    .isEqualTo(kinds.stream().map(history::of).toList());
            assertThat(history.size()).isLessThanOrEqualTo(WINDOW);
        }
    }
}
