package io.surestate.manifest.kubernetes;

import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.ResourcesOrBuilder;
import io.surestate.api.v1.TaskGroup;
import io.surestate.manifest.dialect.YamlField;

/**
 * Adds an init container to its pod's group.
 *
 * @param alone the translation of the init container as if it were the pod's only container
 */
record PodInitContainer(YamlField field, TaskGroup alone) {
    /** Where the main container gets an emptyDir that only init containers mount. */
    private static final String UNUSED_VOLUMES = "/.volumes/";

    void addTo(TaskGroup.Builder group, YamlField main) {
        InitContainer.Builder init = InitContainer.newBuilder()
                .setName(field.get("name").text())
                .setImage(alone.getImage())
                .addAllCommand(alone.getCommandList())
                .addAllEnv(alone.getEnvList())
                .setWorkingDir(alone.getWorkingDir())
                .setImageEntrypoint(alone.getImageEntrypoint())
                .setImageWorkingDir(alone.getImageWorkingDir())
                .addAllMounts(alone.getMountsList())
                .addAllSecrets(alone.getSecretsList());
        for (YamlField mount : field.get("volumeMounts").items()) {
            if (alone.getEmptyDirsList().contains(target(mount))) {
                init.addMountsBuilder().setSource(emptyDir(mount, group, main)).setTarget(target(mount));
            }
        }
        group.addInitContainers(init);
        raise(group.getResourcesBuilder());
    }

    /** The volume's path in the main container. */
    private static String emptyDir(YamlField mount, TaskGroup.Builder group, YamlField main) {
        String volume = mount.get("name").text();
        String path = main.get("volumeMounts").items().stream()
                .filter(other -> other.get("name").text().equals(volume))
                .map(PodInitContainer::target)
                .filter(group.getEmptyDirsList()::contains)
                .findFirst()
                .orElse(UNUSED_VOLUMES + volume);
        if (!group.getEmptyDirsList().contains(path)) {
            group.addEmptyDirs(path);
        }
        return path;
    }

    private static String target(YamlField mount) {
        return PodVolumes.path("/" + mount.get("mountPath").text());
    }

    /** As in Kubernetes, the pod holds the largest request of its containers. An amount that the main container leaves open stays open. */
    private void raise(Resources.Builder resources) {
        Resources own = alone.getResources();
        if (resources.getCpuMillicores() > 0) {
            resources.setCpuMillicores(Math.max(resources.getCpuMillicores(), own.getCpuMillicores()));
        }
        if (resources.getMemoryBytes() > 0) {
            resources.setMemoryBytes(Math.max(resources.getMemoryBytes(), own.getMemoryBytes()));
        }
        if (devices(own) > devices(resources)) {
            resources.clearDevices().addAllDevices(own.getDevicesList());
        }
    }

    private static int devices(ResourcesOrBuilder resources) {
        return resources.getDevicesList().stream()
                .mapToInt(DeviceRequest::getCount)
                .sum();
    }
}
