package io.surestate.slurm.batch;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.JobClass;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Resolves the name of a QOS, whose case Slurm ignores. Pure. */
public final class QosNames {
    /** Slurm's commands show this for a job without a QOS. */
    public static final String NORMAL = "normal";

    private QosNames() {}

    /** Returns the name as its class spells it. An exact match goes first, and a name that matches none stays as it is. */
    public static String resolve(String name, Collection<JobClass> classes) {
        List<String> known = Stream.concat(
                        classes.stream()
                                .filter(JobClass::getQos)
                                .map(JobClass::getName)
                                .flatMap(own -> Stream.of(own, JobClasses.slurmName(own))),
                        Stream.of(NORMAL))
                .toList();
        return known.contains(name)
                ? name
                : known.stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
    }
}
