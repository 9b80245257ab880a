package io.surestate.server.subsystem.node;

import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.NvlinkNames;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.LabelNodeRequest;
import io.surestate.log.v1.LabelNode;
import io.surestate.server.api.Problems;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates a change of a node's labels. Pure. */
final class NodeLabelAdmission {
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0,62}");

    /** In a node selector, a bar separates alternatives. */
    private static final Pattern VALUE = Pattern.compile("[^|]{0,253}");

    private NodeLabelAdmission() {}

    static LabelNode admit(LabelNodeRequest request) {
        Problems.require(Names.subdomainProblem("name", request.getName()));
        Problems.range(
                "labels",
                (long) request.getSetCount() + request.getRemoveCount(),
                request.getReset() ? 0 : 1,
                NodeLimits.LABEL_OVERRIDES_MAX);
        Set<String> keys = new HashSet<>();
        request.getRemoveList().forEach(key -> key(key, keys));
        for (Label label : request.getSetList()) {
            key(label.getKey(), keys);
            if (label.getKey().equals("name")) {
                throw Problems.invalid(
                        "label: name (expected: another key; in a selector this one is the node's name)");
            }
            if (label.getKey().equals(NvlinkNames.LABEL)) {
                Problems.require(NvlinkNames.problem(label.getValue()));
            }
            if (!VALUE.matcher(label.getValue()).matches()) {
                throw Problems.invalid(Names.message(
                        "label " + label.getKey(), label.getValue(), "at most 253 characters, without |"));
            }
        }
        return LabelNode.newBuilder()
                .setNode(request.getName())
                .addAllSet(request.getSetList())
                .addAllRemove(request.getRemoveList())
                .setReset(request.getReset())
                .build();
    }

    private static void key(String key, Set<String> seen) {
        if (!KEY.matcher(key).matches() || !seen.add(key)) {
            throw Problems.invalid(Names.message(
                    "label",
                    key,
                    "a key of 1-63 letters, digits and ._/- that begins with a letter or digit, named once"));
        }
    }
}
