package io.surestate.api;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.TaskGroup;
import java.util.Optional;

/** What not every agent can do. Agents of 0.2.0 and older would ignore the job fields that they do not know, so they never get such a task. */
public final class AgentFeatures {
    /** Both releases report it. */
    private static final String RELEASED_VERSION = "0.1.0";

    /** A label that is {@code false} on nodes that run tasks from images, but cannot start a step in one. */
    public static final String CONTAINER_STEPS = "surestate.io/container-steps";

    private AgentFeatures() {}

    /** Whether srun can start a step in a container on this node, as far as is known. */
    public static boolean runsContainerSteps(Node node) {
        return !node.getStatus().getAgentVersion().matches("0\\.[1-3]\\..*")
                && node.getSpec().getLabelsList().stream()
                        .noneMatch(label -> label.getKey().equals(CONTAINER_STEPS)
                                && label.getValue().equals("false"));
    }

    /** Returns whether this node's agent asks a task for a checkpoint when others leave its gang. */
    public static boolean takesCheckpointRequests(Node node) {
        return !node.getStatus().getAgentVersion().matches("0\\.[1-7]\\..*");
    }

    /** Returns whether this node's agent copies data sets. An older one would start the task without them. */
    public static boolean copiesDataSets(Node node) {
        return !node.getStatus().getAgentVersion().matches("0\\.[1-7]\\..*");
    }

    public static boolean areSupportedBy(String agentVersion) {
        return !agentVersion.equals(RELEASED_VERSION);
    }

    /** The first such field that a group of a job uses. */
    public static Optional<String> usedBy(JobSpec job, TaskGroup group) {
        if (job.getNetwork().getIsolate()) {
            return Optional.of("network.isolate");
        }
        if (job.getPortsCount() > 0) {
            return Optional.of("ports");
        }
        if (group.getSecretsCount() > 0 || group.getImagePullSecretsCount() > 0) {
            return Optional.of("secrets");
        }
        if (StagedFiles.areNeededBy(group)) {
            return Optional.of(group.getUpload().isEmpty() ? "inputs" : "upload");
        }
        if (group.getImage().isEmpty()) {
            return Optional.empty();
        }
        if (!group.getImage().startsWith("/")) {
            return Optional.of("image");
        }
        if (group.getInitContainersCount() > 0) {
            return Optional.of("initContainers");
        }
        if (group.getPreferImageEnv()) {
            return Optional.of("preferImageEnv");
        }
        return group.getOutput().isEmpty() && group.getError().isEmpty() ? Optional.empty() : Optional.of("output");
    }
}
