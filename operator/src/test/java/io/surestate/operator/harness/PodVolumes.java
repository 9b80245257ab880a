package io.surestate.operator.harness;

import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The directories behind the volumes of pods, and a provisioner for claims. */
final class PodVolumes {
    private final KubernetesClient client;
    private final Path home;
    private final Store<Secret> secrets;
    private final Store<PersistentVolumeClaim> claims;
    private final Set<String> provisioned = new HashSet<>();

    PodVolumes(KubernetesClient client, Path home) {
        this.client = client;
        this.home = home;
        secrets = client.secrets().inAnyNamespace().inform().getStore();
        claims = client.persistentVolumeClaims().inAnyNamespace().inform().getStore();
    }

    void provision() {
        for (PersistentVolumeClaim claim : claims.list()) {
            String uid = claim.getMetadata().getUid();
            if (!provisioned.contains(uid)) {
                client.resource(new PersistentVolumeBuilder()
                                .withNewMetadata()
                                .withName(uid)
                                .endMetadata()
                                .withNewSpec()
                                .withAccessModes(claim.getSpec().getAccessModes())
                                .withCapacity(claim.getSpec().getResources().getRequests())
                                .withNewHostPath(
                                        home.resolve("volumes").resolve(uid).toString(), null)
                                .withNewClaimRef()
                                .withUid(uid)
                                .withNamespace(claim.getMetadata().getNamespace())
                                .withName(claim.getMetadata().getName())
                                .endClaimRef()
                                .endSpec()
                                .build())
                        .serverSideApply();
                provisioned.add(uid);
            }
        }
    }

    Path ofClaim(String namespace, String name) {
        return home.resolve("volumes")
                .resolve(Objects.requireNonNull(claims.getByKey(namespace + "/" + name), name)
                        .getMetadata()
                        .getUid());
    }

    /** Creates the directory of a volume. A node's paths, its cgroups too, are directories of the test. */
    Path mount(Pod pod, Volume volume, ControlPlane plane) {
        String namespace = pod.getMetadata().getNamespace();
        Path directory = own(pod, volume);
        if (volume.getPersistentVolumeClaim() != null) {
            directory = ofClaim(namespace, volume.getPersistentVolumeClaim().getClaimName());
        } else if (volume.getHostPath() != null) {
            directory = home.resolve("nodes/" + pod.getSpec().getNodeName()
                    + volume.getHostPath().getPath());
        }
        String mode = volume.getEmptyDir() != null ? "777" : volume.getPersistentVolumeClaim() != null ? "2770" : "755";
        Commands.sh("install -d -m " + mode + " -g " + fsGroup(pod) + " '" + directory + "'");
        if (volume.getProjected() != null) {
            String token = plane.kubectl(
                    "create token -n " + namespace + " " + pod.getSpec().getServiceAccountName() + " --duration=2h");
            String ca = client.configMaps()
                    .inNamespace(namespace)
                    .withName("kube-root-ca.crt")
                    .require()
                    .getData()
                    .get("ca.crt");
            for (var file : Map.of("token", token.strip(), "namespace", namespace, "ca.crt", ca)
                    .entrySet()) {
                write(directory.resolve(file.getKey()), file.getValue().getBytes(StandardCharsets.UTF_8), 0644, 0);
            }
        }
        return directory;
    }

    /** Brings the files of Secrets up to date, and says whether all of them exist. */
    boolean refresh(Pod pod) {
        boolean complete = true;
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (volume.getSecret() != null) {
                Secret secret = secrets.getByKey(pod.getMetadata().getNamespace() + "/"
                        + volume.getSecret().getSecretName());
                if (secret == null) {
                    complete = false;
                } else {
                    secret.getData()
                            .forEach((name, value) -> write(
                                    own(pod, volume).resolve(name),
                                    Base64.getDecoder().decode(value),
                                    volume.getSecret().getDefaultMode(),
                                    fsGroup(pod)));
                }
            }
        }
        return complete;
    }

    private Path own(Pod pod, Volume volume) {
        return home.resolve("pods").resolve(pod.getMetadata().getUid()).resolve(volume.getName());
    }

    private static int fsGroup(Pod pod) {
        return Objects.requireNonNullElse(pod.getSpec().getSecurityContext().getFsGroup(), 0L)
                .intValue();
    }

    private static void write(Path file, byte[] content, int mode, int group) {
        try {
            if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
                Path next =
                        Files.write(Files.createDirectories(file.getParent()).resolve(".next"), content);
                Files.setAttribute(next, "unix:mode", mode);
                Files.setAttribute(next, "unix:gid", group);
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
