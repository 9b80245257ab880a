package io.surestate.api.node;

import io.surestate.api.v1.Node;

/** Says on which nodes srun can start a step in a container. */
public final class ContainerSteps {
    /** This label is {@code false} on nodes that run tasks from images, but cannot start a step in one. */
    public static final String LABEL = "surestate.io/container-steps";

    private ContainerSteps() {}

    public static boolean runOn(Node node) {
        return node.getSpec().getLabelsList().stream()
                .noneMatch(label ->
                        label.getKey().equals(LABEL) && label.getValue().equals("false"));
    }
}
