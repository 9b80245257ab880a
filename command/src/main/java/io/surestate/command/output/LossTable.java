package io.surestate.command.output;

import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossShare;
import io.surestate.api.v1.LossStatement;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a statement of losses. */
public final class LossTable {
    private static final int NAMES_MAX = 3;

    private LossTable() {}

    public static String name(LossCause cause) {
        return switch (cause) {
            case LOSS_CAUSE_WORK -> "work";
            case LOSS_CAUSE_START_UP -> "start-up";
            case LOSS_CAUSE_STALL -> "stall";
            case LOSS_CAUSE_LOST_WORK -> "lost work";
            case LOSS_CAUSE_SPARE -> "spare";
            case LOSS_CAUSE_DOWN -> "down or in repair";
            case LOSS_CAUSE_SWITCHED_OFF -> "switched off";
            case LOSS_CAUSE_HELD_BACK -> "held back";
            case LOSS_CAUSE_FREE_WHILE_WAITING -> "free while jobs waited";
            case LOSS_CAUSE_FRAGMENTATION -> "  of which fragmentation";
            case LOSS_CAUSE_NO_DEMAND -> "no demand";
            case LOSS_CAUSE_LOST_NODE -> "waiting for a lost node";
            case LOSS_CAUSE_UNSPECIFIED, UNRECOGNIZED -> "other";
        };
    }

    /** Returns one row for each cause, with its largest jobs and nodes. */
    public static String of(LossStatement statement) {
        Table table = new Table("CAUSE", "DEVICE-HOURS", "SHARE", "JOBS", "NODES");
        for (Loss loss : withParts(statement)) {
            table.row(
                    name(loss.getCause()),
                    hours(loss.getDeviceHours()),
                    share(loss.getDeviceHours(), statement),
                    names(loss.getJobsList()),
                    names(loss.getNodesList()));
        }
        return table.row(
                        "total",
                        hours(statement.getCapacityDeviceHours()),
                        share(statement.getCapacityDeviceHours(), statement),
                        "",
                        "")
                .toString();
    }

    private static List<Loss> withParts(LossStatement statement) {
        return statement.getCausesList().stream()
                .flatMap(loss ->
                        loss.getCause() == LossCause.LOSS_CAUSE_FREE_WHILE_WAITING && statement.hasFragmentation()
                                ? Stream.of(loss, statement.getFragmentation())
                                : Stream.of(loss))
                .toList();
    }

    public static String hours(double hours) {
        return hours > 0 && hours < 0.005 ? "<0.01" : String.format(Locale.ROOT, "%.2f", hours);
    }

    public static String share(double hours, LossStatement statement) {
        return statement.getCapacityDeviceHours() == 0
                ? ""
                : String.format(Locale.ROOT, "%.2f%%", 100 * hours / statement.getCapacityDeviceHours());
    }

    private static String names(List<LossShare> shares) {
        return shares.stream().limit(NAMES_MAX).map(LossShare::getName).collect(Collectors.joining(","))
                + (shares.size() > NAMES_MAX ? ",..." : "");
    }
}
