package io.surestate.operator.kube;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Tells a pod that is stuck from one that is starting. */
public final class PodTrouble {
    private static final Set<String> STARTING = Set.of("ContainerCreating", "PodInitializing");

    private PodTrouble() {}

    /** Why the pod does not run, in the words of Kubernetes or the last line of its log. */
    public static Optional<String> of(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> "Unschedulable".equals(condition.getReason()))
                .map(condition -> "Unschedulable: " + condition.getMessage())
                .findFirst()
                .or(() -> pod.getStatus().getContainerStatuses().stream()
                        .flatMap(container -> of(container).stream())
                        .findFirst());
    }

    private static Optional<String> of(ContainerStatus container) {
        var waiting = container.getState().getWaiting();
        if (waiting == null || STARTING.contains(String.valueOf(waiting.getReason()))) {
            return Optional.empty();
        }
        ContainerStateTerminated last = container.getLastState() == null
                ? null
                : container.getLastState().getTerminated();
        String detail = last != null && last.getMessage() != null
                ? last.getMessage()
                        .strip()
                        .lines()
                        .reduce((earlier, later) -> later)
                        .orElse("")
                : Objects.toString(waiting.getMessage(), "");
        return Optional.of(waiting.getReason() + ": " + detail);
    }
}
