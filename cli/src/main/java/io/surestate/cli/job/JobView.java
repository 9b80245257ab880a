package io.surestate.cli.job;

import io.surestate.api.EffectiveTime;
import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.KeptWork;
import io.surestate.api.Roles;
import io.surestate.api.Words;
import io.surestate.api.node.ShortNames;
import io.surestate.api.task.KeptSteps;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobDomain;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobPlacement;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.Task;
import io.surestate.cli.region.RoutingText;
import io.surestate.command.cluster.ShownDomains;
import io.surestate.command.job.LiveUsages;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import io.surestate.command.output.TypeText;
import io.surestate.manifest.dialect.EnumNames;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats a job for {@code ssctl job get}. */
final class JobView {
    private static final int FAILURE_OUTPUTS_MAX = 5;

    private final Ages ages;

    JobView(Ages ages) {
        this.ages = ages;
    }

    String show(GetJobResponse reply, LiveJobUsage live) {
        Job job = reply.getJob();
        JobStatus status = job.getStatus();
        Table head = new Table()
                .row("Name:", job.getName())
                .row("Tenant:", job.getTenant())
                .pair("Owner:", job.getPrincipal().equals(Roles.ANONYMOUS) ? "" : job.getPrincipal())
                .row("Uid:", job.getUid())
                .pair(
                        "Parent:",
                        job.hasParent()
                                ? job.getParent().getName() + " ("
                                        + job.getParent().getUid() + ")"
                                : "")
                .pair(
                        "Labels:",
                        job.getSpec().getLabelsList().stream()
                                .map(label -> label.getKey() + "=" + label.getValue())
                                .collect(Collectors.joining(", ")))
                .row("Type:", TypeText.explained(job.getSpec()))
                .row("Phase:", EnumNames.shortName(status.getPhase().getValueDescriptor()))
                .pair(
                        "Service:",
                        job.hasReplicaOf()
                                ? job.getReplicaOf().getService() + ", version "
                                        + job.getReplicaOf().getVersion()
                                : "")
                .pair("Region:", RoutingText.destination(job))
                .pair("Sent by:", RoutingText.origin(job))
                .pair("Details:", job.getRedacted() ? "only its owner and operators see its command and messages" : "")
                .pair(
                        "Purged:",
                        job.getDetailsPurged() ? "its script, arguments and variables have left the history" : "")
                .pair("Cancelled by:", status.getCancelledBy())
                .pair("Reason:", status.getReason())
                .pair("Waits for:", reply.getPendingReason())
                .pair("Stage:", stages(reply))
                .pair("Next attempt:", ages.until(status.getNotBeforeMillis()))
                .row("Attempt:", attempt(job))
                .pair(
                        "Images:",
                        status.getImagesList().stream()
                                .map(image -> image.getReference() + "@" + image.getDigest())
                                .collect(Collectors.joining(", ")))
                .pair("Data sets:", dataSets(job))
                .pair("Size:", size(reply))
                .pair("Domains:", domains(reply.getPlacement()))
                .pair("Split:", split(reply.getPlacement()))
                .pair("IMEX channel:", channel(job.getSpec().getImexChannel(), reply.getPlacement()))
                .pair("Spares:", spares(reply))
                .pair("Checkpoint:", checkpoint(status))
                .pair("Checkpoints in:", status.getCheckpointDir())
                .pair("Resumed from:", job.getSpec().getResumeFrom())
                .pair("Kept steps:", KeptSteps.of(job, reply.getTasksList()).text())
                .row("Age:", ages.since(job.getCreatedMillis()))
                .pair("Ran for:", ages.between(status.getStartedMillis(), RoutingText.finishedMillis(job)))
                .pair("Effective:", effective(reply, live));
        UsageView.addTo(head, reply.getTasksList());
        head.pair("Idle for:", LiveUsages.idle(live.getUsage())).pair("Warning:", live.getWarning());
        reply.getPlacement().getViolationsList().forEach(violation -> head.row("Warning:", violation));
        reply.getPlacement().getLinkConditionsList().forEach(condition -> head.row("Warning:", condition));
        reply.getPlacement().getDomainsList().stream()
                .filter(JobDomain::hasDue)
                .forEach(domain -> head.row(
                        "Warning:",
                        domain.getShortName() + " is due for service: " + ShownDomains.describe(domain.getDue())));
        SchedulingView.addTo(head, reply, ages);
        return head + (reply.getTasksCount() == 0 ? "" : "\n" + tasks(reply)) + failureOutputs(reply);
    }

    /** Each line is marked, so that none passes for one of ssctl. */
    private static String failureOutputs(GetJobResponse reply) {
        return reply.getFailureOutputsList().stream()
                .skip(Math.max(0, reply.getFailureOutputsCount() - FAILURE_OUTPUTS_MAX))
                .map(failure -> "\nLast output of " + failure.getTask() + " on " + failure.getNode() + ", attempt "
                        + failure.getAttempt() + ":\n"
                        + failure.getText()
                                .lines()
                                .map(line -> "  | " + line + "\n")
                                .collect(Collectors.joining()))
                .collect(Collectors.joining());
    }

    /**
     * Formats the productive share of the time since the first start; empty for services and jobs that never started.
     */
    private String effective(GetJobResponse reply, LiveJobUsage live) {
        JobStatus status = reply.getJob().getStatus();
        EffectiveTime time = status.getPhase() == JobPhase.JOB_PHASE_RESTARTING
                ? ages.effective(status, keptUntil(reply.getJob()))
                : ages.effective(status, reply.getSilentSinceMillis()).without(live.getStalledMillis());
        return status.getStartedMillis() == 0
                        || status.hasArray()
                        || JobGates.isRemote(reply.getJob())
                        || reply.getJob().getSpec().getType() == JobType.JOB_TYPE_SERVICE
                ? ""
                : time.milli() / 10 + "." + time.milli() % 10 + " % of the time, "
                        + Ages.length(time.productiveMillis()) + " of " + Ages.length(time.availableMillis());
    }

    /** A run that is being stopped for another attempt counts as it will once it has ended. */
    private long keptUntil(Job job) {
        return Math.max(
                job.getStatus().getRunStartedMillis(),
                KeptWork.untilMillis(job.getSpec(), job.getStatus(), ages.nowMillis()));
    }

    /** Formats the stages that tasks wait in. */
    private static String stages(GetJobResponse reply) {
        return reply.getTasksList().stream()
                .filter(task -> !task.getStage().isEmpty())
                .collect(Collectors.groupingBy(Task::getStage, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(stage -> stage.getKey() + " (" + Words.counted(stage.getValue(), "task") + ")")
                .collect(Collectors.joining(", "));
    }

    /** Formats the sizes of elastic groups. */
    private static String size(GetJobResponse reply) {
        return reply.getJob().getSpec().getGroupsList().stream()
                .filter(GroupSize::elastic)
                .map(group -> {
                    long joined = reply.getTasksList().stream()
                            .filter(task -> task.getGroup().equals(group.getName()) && !task.getLeaving())
                            .filter(task -> !task.getNode().isEmpty())
                            .count();
                    return group.getName() + " " + joined + " of " + GroupSize.target(group) + ", at least "
                            + GroupSize.min(group);
                })
                .collect(Collectors.joining("; "));
    }

    private static String domains(JobPlacement placement) {
        ShortNames names = ShortNames.ofPaths(placement.getDomainsList().stream()
                .collect(Collectors.toMap(JobDomain::getPath, JobDomain::getShortName)));
        return placement.getDomainsList().stream()
                .map(domain -> (domain.getPath().isEmpty() ? "none" : names.in(domain.getPath())) + " ("
                        + Words.counted(domain.getNodes(), "node") + ")")
                .collect(Collectors.joining(", "));
    }

    /** Formats the number of the channel in each domain that has one, after the name if there is one. */
    private static String channel(String name, JobPlacement placement) {
        String numbers = placement.getDomainsList().stream()
                .filter(domain -> domain.getImexChannel() != 0)
                .map(domain -> Integer.toString(domain.getImexChannel()))
                .distinct()
                .collect(Collectors.joining(", "));
        return name.isEmpty() || numbers.isEmpty() ? name + numbers : name + " (" + numbers + ")";
    }

    private static String split(JobPlacement placement) {
        if (placement.getSplit()) {
            return "yes, over " + placement.getDomainsCount() + " domains where " + placement.getFewestDomains()
                    + " could hold it";
        }
        return placement.getFewestDomains() > 1 ? "no, it needs " + placement.getFewestDomains() + " domains" : "";
    }

    private static String spares(GetJobResponse reply) {
        int wanted = reply.getJob().getSpec().getGroupsList().stream()
                .mapToInt(GroupSize::spares)
                .sum();
        return wanted == 0 ? "" : reply.getSparesKept() + " of " + wanted + " reserved";
    }

    private static String attempt(Job job) {
        JobStatus status = job.getStatus();
        StringBuilder text = new StringBuilder().append(status.getAttempt());
        if (status.getFailures() > 0) {
            text.append(", failed ")
                    .append(status.getFailures())
                    .append(" of at most ")
                    .append(Math.max(1, job.getSpec().getRetry().getMaxAttempts()))
                    .append(" times");
        }
        boolean ignoresCodes = job.getSpec().getRetry().getExitCodes().getIgnoreCount() > 0;
        String ignored = ", failed in a prolog " + (ignoresCodes ? "or with an ignored exit code " : "");
        return text
                + times(ignored, status.getIgnoredFailures())
                + times(", retried larger ", status.getSizingRetries())
                + times(", found no room for its data ", status.getDataSetRefusals())
                + times(", lost a node ", status.getNodeLosses())
                + times(", preempted ", status.getPreemptions())
                + times(", moved ", status.getMoves())
                + times(", requeued ", status.getRequeues())
                + times(", single tasks restarted or left ", status.getTaskRestarts());
    }

    /** Empty for a count of zero. */
    private static String times(String what, int times) {
        return times == 0 ? "" : what + Words.counted(times, "time");
    }

    private String checkpoint(JobStatus status) {
        return status.hasCheckpoint()
                ? "step " + status.getCheckpoint().getStep() + ", "
                        + ages.since(status.getCheckpoint().getCommittedMillis()) + " ago"
                        + (status.getCheckpointLocation().getLocal()
                                ? ", on the disk of node "
                                        + status.getCheckpointLocation().getNode()
                                : "")
                : "";
    }

    private String tasks(GetJobResponse reply) {
        Table table = new Table("TASK", "ATTEMPT", "STATE", "NODE", "PID", "STEP", "EXIT", "TIME", "REASON");
        for (Task task : reply.getTasksList()) {
            table.row(
                    task.getGroup() + "/" + task.getIndex(),
                    task.getAttempt(),
                    EnumNames.shortName(task.getState().getValueDescriptor()),
                    task.getNode(),
                    task.getPid() == 0 ? "" : task.getPid(),
                    task.getCheckpointStep() == 0 ? "" : task.getCheckpointStep(),
                    exit(task),
                    ages.between(task.getStartedMillis(), task.getFinishedMillis()),
                    task.getReason());
        }
        return table.toString();
    }

    private static String exit(Task task) {
        if (task.getSignal() != 0) {
            return "signal " + task.getSignal();
        }
        return switch (task.getState()) {
            case TASK_STATE_SUCCEEDED -> Integer.toString(task.getExitCode());
            // A failed task with neither a code nor a signal: how it ended is not known.
            case TASK_STATE_FAILED -> task.getExitCode() == 0 ? "" : Integer.toString(task.getExitCode());
            default -> "";
        };
    }

    private static String dataSets(Job job) {
        return job.getSpec().getGroupsList().stream()
                .flatMap(group -> group.getDataSetsList().stream())
                .map(one -> one.getName() + "="
                        + (one.getCheckpoint().isEmpty()
                                ? one.getPath() + "@" + one.getVersion()
                                : "checkpoint " + one.getCheckpoint()))
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
