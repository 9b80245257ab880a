package io.surestate.testkit.example;

import io.surestate.api.v1.JobType;
import io.surestate.client.scheduler.Node;
import io.surestate.client.scheduler.PendingJob;
import io.surestate.client.scheduler.Round;
import io.surestate.client.scheduler.Scheduler;
import io.surestate.client.scheduler.Task;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs the Java version of {@code bandwidth.py} or {@code cooling.py}, whichever its argument names. */
public final class TelemetrySchedulers {
    private TelemetrySchedulers() {}

    public static void main(String[] args) {
        Scheduler.runWithTelemetry(
                args[0], args[0].equals("cooling") ? TelemetrySchedulers::cooling : TelemetrySchedulers::bandwidth);
    }

    private static void bandwidth(Round round) {
        Comparator<Node> least =
                Comparator.comparingLong(node -> node.telemetry().freeBitsPerSecond());
        for (PendingJob job : round.jobs()) {
            for (Task task : round.claimTurn(job) ? job.tasks() : List.<Task>of()) {
                round.nodesFor(task).stream()
                        .min(job.type() == JobType.JOB_TYPE_AI_TRAINING ? least.reversed() : least)
                        .ifPresent(node -> round.place(task, node));
            }
        }
    }

    private static void cooling(Round round) {
        Set<String> hot = round.nodes().stream()
                .filter(node -> node.telemetry().temperatureCelsius() >= 85
                        && node.telemetry().ageMillis() < 60_000)
                .map(Node::name)
                .collect(Collectors.toSet());
        round.preemptible().stream()
                .filter(job ->
                        job.priority() <= 0 && job.allocations().stream().anyMatch(one -> hot.contains(one.getNode())))
                .forEach(job -> round.preempt(job, "its node is hot"));
        List<Node> cool = round.nodes().stream()
                .filter(node -> !hot.contains(node.name()))
                .toList();
        round.jobs().forEach(job -> round.placeBuiltin(job, cool));
    }
}
