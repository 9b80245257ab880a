package io.surestate.cli.job.submit;

import io.surestate.api.v1.Job;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.input.GeneratedName;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.manifest.kubernetes.ImportOptions;
import io.surestate.manifest.kubernetes.KubernetesImport;
import io.surestate.manifest.kubernetes.RegistryImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Option;

/** Options that say where the nodes have the images and volumes of Kubernetes Jobs. */
final class KubernetesOptions {
    @Option(
            names = "--image-dir",
            paramLabel = "DIR",
            description =
                    "For Kubernetes Jobs: directory on the nodes with copies of their images. Default: the nodes pull them.")
    private String imageDir = "";

    @Option(
            names = "--no-image",
            description = "For Kubernetes Jobs: run the command directly on the node, without its image.")
    private boolean noImage;

    @Option(
            names = "--volume",
            paramLabel = "NAME=PATH",
            description =
                    "For Kubernetes Jobs: path on the nodes of a volume, claim, config map or secret; may be repeated.")
    private Map<String, String> volumes = new TreeMap<>();

    /** Refuses the options for a file on which they would have no effect. */
    void requireNone(String source) {
        if (!imageDir.isEmpty() || noImage || !volumes.isEmpty()) {
            throw CliException.usage(
                    source
                            + ": no Kubernetes Job (expected: one, as --image-dir, --no-image and --volume apply to no other file)");
        }
    }

    /**
     * Translates the Jobs of all manifests, which share their config maps.
     *
     * @param manifests the text of each file by its name
     */
    List<Job> translate(Map<String, String> manifests, Submitter submitter, RandomGenerator random) {
        check();
        String images = imageDir.isEmpty() ? "" : submitter.absolute(imageDir);
        KubernetesImport translation = new KubernetesImport(
                new ImportOptions(images, noImage, volumes, prefix -> GeneratedName.of(prefix, random)),
                submitter.warnings());
        manifests.forEach(translation::add);
        List<Job> jobs = translation.jobs();
        for (RegistryImage image : translation.images()) {
            if (submitter
                    .caller()
                    .status(image.layout(images))
                    .filter(FileStatus::isDirectory)
                    .isEmpty()) {
                submitter.warn(image.layout(images) + " does not exist here; if the nodes lack it too, run there: "
                        + image.copyCommand(images));
            }
        }
        return jobs;
    }

    private void check() {
        if (noImage && !imageDir.isEmpty()) {
            throw CliException.usage("--no-image: given with --image-dir (expected: one of them)");
        }
        volumes.forEach((name, path) -> {
            if (!path.startsWith("/")) {
                throw Values.bad("--volume", name + "=" + path, "an absolute path on the nodes");
            }
        });
    }
}
