package io.surestate.statemachine.state.value;

import io.surestate.api.JobFilters;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import java.util.ArrayList;
import java.util.List;

/**
 * Names the jobs that have one value in one field. The indexes of live and of finished jobs keep a list of uids for each term.
 *
 * @param value is cut to a length that suits a key, so a job in the term's list must still be tested against the filter
 */
public record JobTerm(Field field, String value) implements Comparable<JobTerm> {
    /** This term lists the jobs that have had several attempts. Their nodes are not indexed. */
    public static final JobTerm RETRIED = new JobTerm(Field.RETRIED, "");

    private static final int VALUE_CHARS_MAX = 128;

    /** Lists the fields that have an index. */
    public enum Field {
        OWNER(0),
        TENANT(1),
        PHASE(2),
        PARTITION(3),
        QOS(4),
        SLURM_NAME(5),
        ARRAY(6),
        RETRIED(7),
        NODE(8),
        PARENT(9);

        private final int code;

        Field(int code) {
            this.code = code;
        }

        /** Returns the number under which the index of history stores it. */
        public int code() {
            return code;
        }
    }

    public JobTerm {
        value = value.length() <= VALUE_CHARS_MAX ? value : value.substring(0, VALUE_CHARS_MAX);
    }

    public static JobTerm of(JobPhase phase) {
        return new JobTerm(Field.PHASE, phase.name());
    }

    /** Returns the job's terms, without those of its nodes. */
    public static List<JobTerm> of(Job job) {
        List<JobTerm> terms = new ArrayList<>();
        terms.add(new JobTerm(Field.OWNER, JobFilters.owner(job)));
        terms.add(new JobTerm(Field.TENANT, job.getTenant()));
        terms.add(of(job.getStatus().getPhase()));
        terms.add(new JobTerm(Field.SLURM_NAME, JobFilters.slurmName(job)));
        terms.add(new JobTerm(Field.QOS, job.getSpec().getQos()));
        terms.add(new JobTerm(Field.ARRAY, job.getElement().getArrayUid()));
        terms.add(new JobTerm(
                Field.PARENT, job.hasElement() ? "" : job.getParent().getUid()));
        JobFilters.partitions(job).forEach(name -> terms.add(new JobTerm(Field.PARTITION, name)));
        if (JobGates.hasRestarted(job)) {
            terms.add(RETRIED);
        }
        terms.removeIf(term -> !term.isIndexed());
        return terms;
    }

    /** Returns false for the value of a field that a job does not use, which therefore costs nothing. */
    public boolean isIndexed() {
        return switch (field) {
            case QOS, ARRAY, NODE, PARENT -> !value.isEmpty();
            case PARTITION -> !value.equals(JobFilters.ANY_PARTITION);
            default -> true;
        };
    }

    @Override
    public int compareTo(JobTerm other) {
        return field == other.field ? value.compareTo(other.value) : field.compareTo(other.field);
    }
}
