package io.surestate.cli.region;

import io.surestate.api.JobGates;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobRouting;
import io.surestate.api.v1.RegionOffer;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;

/** What the views of a job show of the regions that it involves. Each text is empty for a job that involves none. */
public final class RoutingText {
    private RoutingText() {}

    /** Such as {@code @eu}. */
    public static String phaseSuffix(Job job) {
        return JobGates.isRemote(job) ? "@" + job.getStatus().getRouting().getRegion() : "";
    }

    public static String destination(Job job) {
        JobRouting routing = job.getStatus().getRouting();
        return routing.getRegion() + (routing.getJobUid().isEmpty() ? "" : ", as job " + routing.getJobUid());
    }

    public static String origin(Job job) {
        return job.hasOrigin()
                ? "region " + job.getOrigin().getRegion() + ", job "
                        + job.getOrigin().getJobUid()
                : "";
    }

    /** When the job ended where it ran, which is before this region heard of it. */
    public static long finishedMillis(Job job) {
        long remote = job.getStatus().getRouting().getFinishedMillis();
        return remote == 0 ? job.getStatus().getFinishedMillis() : remote;
    }

    /** The reason of an explanation, without the refusals that {@link #offers} shows. */
    public static String reason(ExplainJobResponse reply) {
        String reason = reply.getExplanation().getReason();
        for (RegionOffer offer : reply.getRouting().getOffersList()) {
            if (!offer.getRefusal().isEmpty()) {
                reason = reason.replace("; " + offer.getRegion() + ": " + offer.getRefusal(), "");
            }
        }
        return reason;
    }

    /** An empty line and a table of the offers as they were when the region was chosen; empty if there were none. */
    public static String offers(ExplainJobResponse reply) {
        JobRouting routing = reply.getRouting();
        Table table = new Table("REGION", "WAIT", "DATA", "LATENCY", "PRICE", "SCORE", "RESULT");
        for (RegionOffer offer : routing.getOffersList()) {
            if (offer.getRefusal().isEmpty()) {
                table.row(
                        offer.getRegion(),
                        Ages.length(offer.getWaitMillis()),
                        Ages.length(offer.getTransferMillis()),
                        offer.getLatencyMillis() + "ms",
                        "+" + Ages.length(offer.getPricePenaltyMillis()),
                        Ages.length(offer.getScoreMillis()),
                        offer.getRegion().equals(routing.getRegion()) ? "chosen" : "");
            } else {
                table.row(offer.getRegion(), "", "", "", "", "", offer.getRefusal());
            }
        }
        return routing.getOffersCount() == 0 ? "" : "\n" + table;
    }
}
