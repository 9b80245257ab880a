package io.surestate.cli.job.submit;

import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.ContainerValues;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options that run tasks in a container. */
final class ImageOptions {
    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description =
                    "Run the tasks in this image, such as python:3.12, or in one at an absolute path on the nodes.")
    private Optional<String> image = Optional.empty();

    @Option(
            names = "--mount",
            paramLabel = "SOURCE[:TARGET][:ro]",
            description = "With an image: mount a path of the nodes in the container; may be repeated.")
    private List<String> mounts = List.of();

    @Option(
            names = "--image-pull-secret",
            paramLabel = "NAME",
            description = "Secret with credentials for the image's registry; may be repeated.")
    private List<String> pullSecrets = List.of();

    boolean hasImage() {
        return image.isPresent();
    }

    void applyTo(TaskGroup.Builder group, Submitter submitter) {
        image.map(text -> ContainerValues.image("--image", text, submitter)).ifPresent(group::setImage);
        mounts.forEach(text -> group.addMounts(ContainerValues.mount("--mount", text, submitter)));
        group.addAllImagePullSecrets(pullSecrets);
    }

    /** A script with #SBATCH lines is translated with them. */
    void addTo(SlurmOptions options) {
        image.ifPresent(text -> options.put(JobOption.CONTAINER_IMAGE, text));
        if (!mounts.isEmpty()) {
            options.put(JobOption.CONTAINER_MOUNTS, String.join(",", mounts));
        }
        if (!pullSecrets.isEmpty()) {
            options.put(JobOption.IMAGE_PULL_SECRET, String.join(",", pullSecrets));
        }
    }
}
