package io.surestate.slurm.account;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSize;
import io.surestate.slurm.batch.QosNames;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmText;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Defines the lines and fields of {@code sacctmgr show qos}. */
public final class QosColumns {
    /** A job that has no QOS is shown with this one. */
    public static final String NORMAL = QosNames.NORMAL;

    private static final String FORMAT =
            "Name,Priority,Preempt,GrpTRES,GrpJobs,GrpSubmit,MaxTRES,MaxWall,MaxTRESPU,MaxJobsPU,"
                    + "MaxSubmitPU,MaxTRESPA,MaxJobsPA,MaxSubmitPA,MinTRES";

    private static final int TRES_WIDTH = 13;

    /**
     * Describes the line of one QOS.
     *
     * @param account is the caller's account, which has the fields of associations
     */
    public record Row(JobClass qos, Collection<JobClass> classes, Association account) {}

    private QosColumns() {}

    /** Returns a line for each QOS. That of a cluster without any has the limits of the account. */
    public static Stream<Row> rows(Collection<JobClass> classes, Association account) {
        return account.qos().stream()
                .map(qos -> new Row(qos.getQos() ? qos : withLimitsOf(account, qos), classes, account));
    }

    private static JobClass withLimitsOf(Association account, JobClass qos) {
        return qos.toBuilder()
                .setMaxTimeLimitMillis(account.status().getEffectiveLimits().getMaxTimeLimitMillis())
                .setTotal(ClassLimits.newBuilder()
                        .setAmounts(account.status().getTenant().getMax()))
                .build();
    }

    public static String defaultFormat(Collection<JobClass> classes) {
        return classes.stream().anyMatch(JobClass::getQos) ? FORMAT : "Name,MaxWall";
    }

    /** Returns the classes that are QOS or, in a cluster without any, the one that all jobs are shown with. */
    public static List<JobClass> among(Collection<JobClass> classes) {
        List<JobClass> all = classes.stream().filter(JobClass::getQos).toList();
        return all.isEmpty()
                ? List.of(
                        JobClass.newBuilder().setName(NORMAL).setIsDefault(true).build())
                : all;
    }

    public static String name(JobClass qos) {
        return JobClasses.slurmName(qos.getName());
    }

    public static Columns<Row> create() {
        Columns<Row> columns = new Columns<>();
        columns.addAll(Association.columns(), Row::account);
        columns.addAll(ofClass(), Row::qos);
        columns.add(
                "Preempt",
                "",
                row -> row.classes().stream()
                        .filter(other ->
                                other.getPreemptedByList().contains(row.qos().getName()))
                        .map(QosColumns::name)
                        .collect(Collectors.joining(",")));
        return columns;
    }

    private static Columns<JobClass> ofClass() {
        Columns<JobClass> columns = new Columns<>();
        columns.add("Name QOS", "", QosColumns::name);
        columns.add("Priority", "", JobClass::getPriority);
        columns.add("PreemptMode", "", 11, qos -> qos.getPreemptedByCount() > 0 ? "requeue" : "cluster");
        columns.add("Flags", "", 11, qos -> qos.getQos() ? "DenyOnLimit" : "");
        columns.add("UsageFactor", "", 11, qos -> "1.000000");
        columns.add(
                "MaxWall MaxWallDurationPerJob",
                "",
                11,
                qos -> qos.getMaxTimeLimitMillis() == 0 ? "" : SlurmText.duration(qos.getMaxTimeLimitMillis()));
        size(columns, "MaxTRES MaxTRESPerJob", JobClass::getMaxJob);
        size(columns, "MinTRES MinTRESPerJob", JobClass::getMinJob);
        limits(columns, "Grp%s", JobClass::getTotal);
        limits(columns, "Max%1$sPU Max%1$sPerUser", JobClass::getPerUser);
        limits(columns, "Max%1$sPA Max%1$sPerAccount", JobClass::getPerTenant);
        columns.add(
                "Descr Description GraceTime GrpTRESMins GrpWall MaxTRESMins MaxTRESPerNode UsageThres", "", qos -> "");
        return columns;
    }

    private static void size(Columns<JobClass> columns, String keys, Function<JobClass, JobSize> bound) {
        columns.add(
                keys,
                "",
                TRES_WIDTH,
                qos -> SlurmText.tres(
                        bound.apply(qos).getAmounts(), bound.apply(qos).getNodes()));
    }

    private static void limits(Columns<JobClass> columns, String keys, Function<JobClass, ClassLimits> scope) {
        columns.add(
                keys.formatted("TRES"),
                "",
                TRES_WIDTH,
                scope.andThen(limits -> SlurmText.tres(limits.getAmounts(), limits.getNodes())));
        columns.add(
                keys.formatted("Jobs"),
                "",
                scope.andThen(limits -> limits.hasRunningJobs() ? limits.getRunningJobs() : ""));
        columns.add(
                keys.formatted("Submit") + " " + keys.formatted("SubmitJobs"),
                "",
                11,
                scope.andThen(limits -> limits.hasSubmittedJobs() ? limits.getSubmittedJobs() : ""));
    }
}
