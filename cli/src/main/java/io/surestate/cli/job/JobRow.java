package io.surestate.cli.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NodeState;
import io.surestate.cli.region.RoutingText;
import io.surestate.command.output.Resource;
import io.surestate.manifest.dialect.EnumNames;

/**
 * One row of the job list. Immutable.
 *
 * @param node the worst state among the job's nodes, if SUSPECTED or LOST; unspecified = all responsive, or unknown
 */
record JobRow(Job job, NodeState node) {
    Resource resource() {
        return new Resource(job.getName(), (writer, out) -> {
            writer.fields(job, out);
            if (node != NodeState.NODE_STATE_UNSPECIFIED) {
                out.writeStringField("nodeState", EnumNames.shortName(node.getValueDescriptor()));
            }
        });
    }

    /** With what the job uses now. */
    Resource resource(LiveUsage usage) {
        return new Resource(job.getName(), (writer, out) -> {
            resource().body().fields(writer, out);
            out.writeObjectFieldStart("usage");
            writer.fields(usage, out);
            out.writeEndObject();
        });
    }

    /** {@code RUNNING}, {@code RUNNING,NODE-LOST}. */
    String phase() {
        String phase =
                EnumNames.shortName(job.getStatus().getPhase().getValueDescriptor()) + RoutingText.phaseSuffix(job);
        return node == NodeState.NODE_STATE_UNSPECIFIED
                ? phase
                : phase + ",NODE-" + EnumNames.shortName(node.getValueDescriptor());
    }
}
