package io.surestate.scheduler.classify;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Classification;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TypeSource;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypeClassifierTest {
    static Job job(int gpus, int tasks, String... command) {
        Job.Builder job = Job.newBuilder().setTenant("a");
        TaskGroup.Builder group =
                job.getSpecBuilder().addGroupsBuilder().setCount(tasks).addAllCommand(List.of(command));
        if (gpus > 0) {
            group.getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(gpus);
        }
        return job.build();
    }

    private static Job script(int gpus, int tasks, String text) {
        return job(gpus, tasks, "surestate-batch", "tasks=1", "--", "#!/bin/bash\n" + text);
    }

    private static Classification classify(Job job) {
        return TypeClassifier.classify(job, new StatedTypes());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            1 | 1 | python3 -u src/train_gpt.py                       | AI_TRAINING | runs train_gpt.py
            8 | 2 | srun -l torchrun --nnodes 2 main.py               | AI_TRAINING | launched by torchrun
            1 | 1 | python main.py --trainer.max_epochs=3             | AI_TRAINING | has the option --trainer.max_epochs
            1 | 1 | python main.py --mode train                       | AI_TRAINING | runs main.py --mode train
            1 | 4 | mpirun python train.py                            | AI_TRAINING | runs train.py
            1 | 1 | python prepare.py; python train.py; python eval.py | AI_TRAINING | runs train.py
            1 | 1 | S=finetune.py; apptainer exec x.sif bash -c "python $S" | AI_TRAINING | runs finetune.py
            8 | 1 | torchrun eval_finetuned.py                        | INFERENCE   | runs eval_finetuned.py
            1 | 1 | vllm serve model                                  | INFERENCE   | runs vllm
            1 | 1 | python -m sglang.launch_server                    | INFERENCE   | runs sglang.launch_server
            0 | 4 | mpiexec -n 4 ./solver                             | HPC         | launched by mpiexec
            4 | 1 | gmx mdrun -deffnm md                              | HPC         | runs gmx
            0 | 4 | module load openmpi/4.1; srun python a.py         | HPC         | has several tasks and the module openmpi/4.1
            0 | 4 | ./relaxation 100                                  | HPC         | has several tasks and runs a compiled program
            1 | 1 | N=$(awk -F'[( ]' x); python train.py              | AI_TRAINING | runs train.py
            1 | 1 | jupyter lab --no-browser                          | SERVICE     | runs jupyter
            0 | 1 | samtools sort a.bam                               | BATCH       | runs samtools
            0 | 1 | python generate.py > train.py                     | BATCH       | is one task without accelerators
            """)
    void recognizesAndSaysWhy(int gpus, int tasks, String text, String type, String reason) {
        assertThat(classify(script(gpus, tasks, text)))
                .isEqualTo(Classification.newBuilder()
                        .setType(JobType.valueOf("JOB_TYPE_" + type))
                        .setSource(TypeSource.TYPE_SOURCE_RECOGNIZED)
                        .setReason(reason)
                        .build());
    }

    @Test
    void abstainsWithoutEvidenceAndWhenItDisagrees() {
        assertThat(classify(job(1, 1, "python", "main.py")))
                .isEqualTo(TypeClassifier.defaulted("nothing indicates a type"));
        assertThat(classify(script(1, 1, "lmp -in a; python train.py")))
                .isEqualTo(TypeClassifier.defaulted("unsure, as it runs train.py and runs lmp"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | export MASTER_ADDR=a; python tokens.py
            0 | python main.py
            0 | python run_experiment.py
            0 | apptainer exec --nv a.sif python model.py
            0 | module load cuda/12; python model.py
            0 | ./solver; python check.py
            """)
    void aShapeThatSeveralTypesShareIsNoEvidence(int gpus, String text) {
        assertThat(classify(script(gpus, 1, text)).getSource()).isEqualTo(TypeSource.TYPE_SOURCE_DEFAULTED);
    }

    @Test
    void textThatDoesNotRunIsNoEvidence() {
        Job job = script(1, 1, """
                # python train.py
                echo "then; python train.py"
                cp train.py /tmp
                cat <<EOF
                jupyter lab
                EOF
                python main.py  # --epochs 3
                """);
        assertThat(classify(job).getSource()).isEqualTo(TypeSource.TYPE_SOURCE_DEFAULTED);
    }

    @Test
    void anImageCountsWithoutItsRegistryAndTag() {
        Job.Builder job = job(1, 1).toBuilder();
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .setImage("hub.example:5000/vllm/vllm-openai:v1")
                .setImageEntrypoint(true);
        assertThat(classify(job.build()).getReason()).isEqualTo("uses the image vllm-openai");
    }

    @Test
    void readsTheEndOfALongScriptAndDoesNotCallTheUnreadOrdinary() {
        String filler = "echo 'one more line of output'\n".repeat(1_000);
        assertThat(classify(script(0, 1, filler + filler + "python train.py")).getType())
                .isEqualTo(JobType.JOB_TYPE_AI_TRAINING);
        assertThat(classify(script(0, 1, filler + "python train.py\n" + filler + "python a.py"))
                        .getSource())
                .isEqualTo(TypeSource.TYPE_SOURCE_DEFAULTED);
    }

    @Test
    void variablesThatDoubleDoNotExhaustMemory() {
        Job job = script(0, 1, "A='x x'\n" + "A=\"$A $A\"\n".repeat(200) + "python $A");
        assertThat(JobCommands.of(job.getSpec()).isComplete()).isFalse();
    }

    @Test
    void aReasonIsShortAndPrintable() {
        assertThat(classify(job(0, 1, "python", "train\u009b2J" + "_".repeat(100) + ".py"))
                        .getReason())
                .startsWith("runs train?2J")
                .hasSizeLessThan(60);
    }

    @Test
    void anyTextGetsAnAnswer() {
        List<String> pieces = List.of(
                "$", "${", "}", "(", ")", "=", "+=", ":-", "\"", "'", "`", "\\", "\n", " ", " ", "<<", ">", "#", ";",
                "-c", "sh", "A", "python", "-m", "/", ".", "--mode", "module", "srun", "\u0130", "@", ":");
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 5_000; round++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(20), 0, pieces.size()).forEach(at -> text.append(pieces.get(at)));
            Job.Builder job = script(round % 2, 1, text.toString()).toBuilder().setName(text.toString());
            job.getSpecBuilder().getGroupsBuilder(0).setImage(text.toString());
            assertThat(classify(job.build()).getReason()).as("%s", text).isNotEmpty();
        }
    }
}
