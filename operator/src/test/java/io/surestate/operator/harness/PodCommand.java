package io.surestate.operator.harness;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the only container of a pod into a process. */
final class PodCommand {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");

    private PodCommand() {}

    static ProcessBuilder of(TestKubelet kubelet, Pod pod, PodNetwork.Attachment network) {
        Container container = pod.getSpec().getContainers().get(0);
        ProcessBuilder process = new ProcessBuilder().redirectErrorStream(true);
        Map<String, String> environment = process.environment();
        environment.clear();
        environment.put("PATH", "/usr/lib/surestate/bin:/usr/lib/surestate-operator/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        environment.put("HOSTNAME", pod.getMetadata().getName());
        environment.put("KUBERNETES_SERVICE_HOST", PodNetwork.GATEWAY);
        environment.put("KUBERNETES_SERVICE_PORT", Integer.toString(kubelet.plane.port()));
        Map<String, String> fields =
                Map.of("metadata.name", pod.getMetadata().getName(), "status.hostIP", network.address());
        for (EnvVar variable : container.getEnv()) {
            environment.put(
                    variable.getName(),
                    variable.getValueFrom() == null
                            ? expand(Objects.toString(variable.getValue(), ""), environment)
                            : fields.get(variable.getValueFrom().getFieldRef().getFieldPath()));
        }
        PodSecurityContext account = pod.getSpec().getSecurityContext();
        boolean readOnly = container.getSecurityContext() != null
                && Boolean.TRUE.equals(container.getSecurityContext().getReadOnlyRootFilesystem());
        List<String> command = new ArrayList<>(
                List.of("nsenter", "--net=/run/netns/" + network.namespace(), "unshare", "--mount", "sh", "-c"));
        try (InputStream script = PodCommand.class.getResourceAsStream("run-pod.sh")) {
            command.addAll(List.of(new String(script.readAllBytes(), StandardCharsets.UTF_8), "run-pod.sh"));
            command.add(Files.createDirectories(kubelet.home.resolve("scratch")).toString());
        } catch (IOException unusable) {
            throw new UncheckedIOException(unusable);
        }
        command.add(
                Objects.toString(account.getRunAsUser(), "0") + ":" + Objects.toString(account.getRunAsGroup(), "0"));
        command.add(readOnly ? "ro" : "rw");
        command.addAll(List.of(kubelet.network.hostsFile().toString(), "/etc/hosts", "ro"));
        kubelet.images
                .get(container.getImage())
                .forEach((target, source) -> command.addAll(List.of(source.toString(), target, "ro")));
        for (VolumeMount mount : container.getVolumeMounts()) {
            Volume volume = pod.getSpec().getVolumes().stream()
                    .filter(found -> found.getName().equals(mount.getName()))
                    .findFirst()
                    .orElseThrow();
            Path source = kubelet.volumes.mount(pod, volume, kubelet.plane);
            // /var/run is a link to /run, which would lead out of the pod's root.
            command.addAll(List.of(
                    source.toString(),
                    mount.getMountPath().replaceFirst("^/var/run", "/run"),
                    Boolean.TRUE.equals(mount.getReadOnly()) ? "ro" : "rw"));
        }
        command.add("--");
        container.getCommand().forEach(word -> command.add(expand(word, environment)));
        return process.command(command);
    }

    private static String expand(String text, Map<String, String> variables) {
        return REFERENCE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? "$" : variables.getOrDefault(found.group(1), found.group())));
    }
}
