package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Maps the words in the names of scripts, jobs and options to job types. */
final class Keywords {
    private static final int NAME_CHARS_MAX = 128;

    private static final Set<String> TRAINING = Programs.words("""
            train training trainer pretrain pretraining retrain finetune finetuning finetuner sft dpo grpo ppo rlhf
            distill distillation""");
    private static final Set<String> TRAINING_ON_ACCELERATOR =
            Programs.words("fit tune tuning ft lora qlora sweep optuna hpo ddp fsdp learn");
    private static final Set<String> INFERENCE = Programs.words("infer inference predict prediction transcribe vllm");
    private static final Set<String> INFERENCE_ON_ACCELERATOR = Programs.words("""
            eval evaluate evaluation evals generate generation sample sampling embed embedding embeddings detect
            translate caption serve predictions""");
    private static final Set<String> HPC = Programs.words("mpi openmp omp openacc cfd");
    private static final Set<String> SERVICE = Programs.words("jupyter jupyterlab tensorboard runserver");
    private static final Set<String> DATA = Programs.words("""
            preprocess preprocessing prepare prep download convert merge split tokenize plot plots etl ingest migrate
            migration backup cleanup report aggregate unzip""");

    private static final Set<String> TRAINING_OPTIONS = Programs.words("""
            lr learningrate epoch epochs numepochs nepochs maxepochs numtrainepochs trainepochs weightdecay optimizer
            warmupsteps warmupepochs warmupratio gradientaccumulationsteps trainbatchsize perdevicetrainbatchsize
            maxtrainsteps trainsteps trainiters lrscheduler lrschedulertype totaltimesteps dropout dropoutrate
            algoname envname""");
    private static final Set<String> INFERENCE_OPTIONS =
            Programs.words("maxnewtokens topp numbeams numinferencesteps gpumemoryutilization maxmodellen prompt");
    private static final Set<String> MODE_OPTIONS = Programs.words("mode phase stage task action command runtype");

    private Keywords() {}

    /**
     * Returns the type of the first word that indicates one: {@code eval_finetuned} evaluates, and
     * {@code prepare_training_data} prepares.
     *
     * @param accelerated whether the job has accelerators, without which words such as "generate" mean anything
     */
    static Optional<JobType> ofName(String name, boolean accelerated) {
        String before = "";
        for (String word : words(name)) {
            if (TRAINING.contains(word)
                    || (before.equals("fine") && word.startsWith("tun"))
                    || (accelerated && TRAINING_ON_ACCELERATOR.contains(word))) {
                return Optional.of(JobType.JOB_TYPE_AI_TRAINING);
            }
            if (INFERENCE.contains(word) || (accelerated && INFERENCE_ON_ACCELERATOR.contains(word))) {
                return Optional.of(JobType.JOB_TYPE_INFERENCE);
            }
            if (HPC.contains(word)) {
                return Optional.of(JobType.JOB_TYPE_HPC);
            }
            if (SERVICE.contains(word)) {
                return Optional.of(JobType.JOB_TYPE_SERVICE);
            }
            if (DATA.contains(word)) {
                return Optional.of(JobType.JOB_TYPE_BATCH);
            }
            before = word;
        }
        return Optional.empty();
    }

    /**
     * Returns an option's name without its section and separators: {@code --trainer.max_epochs=3} gives
     * {@code maxepochs}.
     */
    static String optionName(String word) {
        StringBuilder name = new StringBuilder();
        for (int at = 0; at < Math.min(word.length(), NAME_CHARS_MAX) && word.charAt(at) != '='; at++) {
            char next = word.charAt(at);
            if (next == '.') {
                name.setLength(0);
            } else if (Character.isLetter(next)) {
                name.append(Character.toLowerCase(next));
            }
        }
        return name.toString();
    }

    static Optional<JobType> ofOption(String name) {
        if (TRAINING_OPTIONS.contains(name)) {
            return Optional.of(JobType.JOB_TYPE_AI_TRAINING);
        }
        return INFERENCE_OPTIONS.contains(name) ? Optional.of(JobType.JOB_TYPE_INFERENCE) : Optional.empty();
    }

    /** Returns whether the option's value selects what the program does. */
    static boolean isMode(String optionName) {
        return MODE_OPTIONS.contains(optionName);
    }

    /** Splits a name into runs of letters, in lower case. A capital after a small letter begins a new run. */
    static List<String> words(String name) {
        List<String> words = new ArrayList<>();
        int end = Math.min(name.length(), NAME_CHARS_MAX);
        int start = 0;
        for (int at = 0; at <= end; at++) {
            boolean letter = at < end && Character.isLetter(name.charAt(at));
            if (!letter
                    || (at > 0
                            && Character.isUpperCase(name.charAt(at))
                            && Character.isLowerCase(name.charAt(at - 1)))) {
                if (at > start) {
                    words.add(name.substring(start, at).toLowerCase(Locale.ROOT));
                }
                start = letter ? at : at + 1;
            }
        }
        return words;
    }
}
