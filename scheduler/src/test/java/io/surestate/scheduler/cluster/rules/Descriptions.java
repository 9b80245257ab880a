package io.surestate.scheduler.cluster.rules;

import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes jobs and states for somebody who debugs a violation. */
final class Descriptions {
    private Descriptions() {}

    static String time(long millis) {
        return (millis - TestCluster.START) / 1_000.0 + "s";
    }

    static String of(MessageOrBuilder message) {
        return TextFormat.printer()
                .emittingSingleLine(true)
                .printToString(message)
                .replaceAll("devices \\{ name: \"(\\w+)\" amount: (\\d+) }", "$1=$2")
                .replace("\"", "")
                .strip();
    }

    static String job(Job job) {
        JobSpec spec = job.getSpec();
        JobSpec.Builder rest = spec.toBuilder()
                .clearGroups()
                .setScheduler(spec.getScheduler().replace(Names.SCHEDULER_DEFAULT, ""))
                .setType(spec.getType() == JobType.JOB_TYPE_BATCH ? JobType.JOB_TYPE_UNSPECIFIED : spec.getType())
                .clearRetry()
                .clearCheckpoint();
        return job.getName() + " of " + job.getTenant() + " "
                + spec.getGroupsList().stream().map(Descriptions::group).toList()
                + (spec.hasCheckpoint() ? " checkpoints " : " ") + of(rest);
    }

    private static String group(TaskGroup group) {
        Amounts task = Amounts.of(group);
        return group.getName() + ": " + (group.getMinCount() == 0 ? "" : group.getMinCount() + "..") + group.getCount()
                + " x " + task.cores() + "c" + task.gpus() + "g"
                + (task.onA() > 0 ? "(a)" : task.onB() > 0 ? "(b)" : "")
                + (Host.gigabits(group) == 0 ? "" : " " + Host.gigabits(group) + "G")
                + (group.getDataSetsCount() == 0 ? "" : " data")
                + (group.getSpares() == 0 ? "" : " spares: " + group.getSpares())
                + (group.hasTopology() ? " " + of(group.getTopology()) : "");
    }

    /** Lists the history and the state. An allocation reads GROUP INDEX @ NODE # PLACE IN SENIORITY. */
    static String of(Model model) {
        List<String> lines = new ArrayList<>();
        lines.add("nodes: "
                + model.hosts.stream()
                        .map(host -> host.name() + "(r" + host.rack() + " " + host.gpus() + host.model()
                                + (" " + host.pool()).stripTrailing() + host.equipment() + ")")
                        .collect(Collectors.joining(" ")));
        model.state
                .policy()
                .tenants()
                .forEach(one -> lines.add("tenant " + of(one.toBuilder().clearRevision())));
        ResourceKinds.JOB_CLASS
                .in(model.state)
                .values()
                .forEach(one -> lines.add("class " + of(one.toBuilder().clearRevision())));
        lines.add("settings: " + of(model.state.meta().getQueueSettings()) + " " + model.mode());
        lines.addAll(model.history.lines);
        lines.add("state at " + time(model.now) + ", in service " + Host.names(model.inService) + ":");
        model.gangs.forEach(gang -> lines.add("  " + gang(model, gang)));
        model.reservations.forEach(one -> lines.add("  " + reservation(one)));
        return "  " + String.join("\n  ", lines);
    }

    private static String reservation(BackfillReservation one) {
        return "reserved for " + one.job().getName() + ": " + one.reserved().nodes()
                + (one.start().isPresent() ? " from " + time(one.start().getAsLong()) : "");
    }

    /** Lists the plans and events of a run that is compared with another. */
    static String run(String title, Driver driver) {
        return "\n  " + title + ":\n    " + String.join("\n    ", driver.history.lines);
    }

    private static String gang(Model model, Gang gang) {
        String phase = gang.status().getPhase().name().replace("JOB_PHASE_", "");
        if (gang.held().isEmpty()) {
            return phase + " " + job(gang.job());
        }
        return phase + " " + job(gang.job()) + "\n        holds " + gang.held() + " since "
                + time(gang.status().getAllocatedMillis()) + ", its minimum at level "
                + model.coverage().level(gang, Coverage.minimum(gang)) + ", harm "
                + new Victim(gang, Victim.Kind.WHOLE, gang.held()).harm(model.now);
    }
}
