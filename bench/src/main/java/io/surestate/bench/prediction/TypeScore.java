package io.surestate.bench.prediction;

import io.surestate.api.v1.JobType;
import io.surestate.manifest.dialect.EnumNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Compares the answers of a classifier with labels. */
final class TypeScore {
    /** The answer of a classifier that abstains. */
    static final JobType NONE = JobType.JOB_TYPE_UNSPECIFIED;

    private static final List<JobType> TYPES = List.of(
            JobType.JOB_TYPE_AI_TRAINING,
            JobType.JOB_TYPE_HPC,
            JobType.JOB_TYPE_INFERENCE,
            JobType.JOB_TYPE_SERVICE,
            JobType.JOB_TYPE_BATCH);

    private final List<Answer> answers = new ArrayList<>();

    private record Answer(JobType label, JobType given) {}

    void add(JobType label, JobType given) {
        answers.add(new Answer(label, given));
    }

    /** Precision is the share of answers that are right, and coverage the share of jobs that got one. */
    String summary() {
        long answered = count(one -> one.given() != NONE);
        Predicate<Answer> otherRules = one -> one.given() != NONE && one.given() != JobType.JOB_TYPE_BATCH;
        return "precision " + share(count(one -> one.given() == one.label()), answered)
                + ", coverage " + share(answered, answers.size())
                + ", precision of answers other than BATCH "
                + share(count(otherRules.and(one -> one.given() == one.label())), count(otherRules));
    }

    /** A row for each label, and a column for each answer. */
    String confusion() {
        StringBuilder table = new StringBuilder(String.format(Locale.ROOT, "%-12s", "LABEL"));
        TYPES.forEach(type -> table.append(cell(name(type))));
        table.append(cell("ABSTAINED")).append('\n');
        for (JobType label : TYPES) {
            table.append(String.format(Locale.ROOT, "%-12s", name(label)));
            TYPES.forEach(given -> table.append(cell(count(new Answer(label, given)::equals))));
            table.append(cell(count(new Answer(label, NONE)::equals))).append('\n');
        }
        return table.toString();
    }

    static String name(JobType type) {
        return EnumNames.shortName(type.getValueDescriptor());
    }

    private long count(Predicate<Answer> which) {
        return answers.stream().filter(which).count();
    }

    private static String cell(Object value) {
        return String.format(Locale.ROOT, "%12s", value);
    }

    private static String share(long part, long whole) {
        return whole == 0 ? "-" : String.format(Locale.ROOT, "%.1f %% (%d of %d)", 100.0 * part / whole, part, whole);
    }
}
