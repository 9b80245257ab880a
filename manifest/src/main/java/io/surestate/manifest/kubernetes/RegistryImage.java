package io.surestate.manifest.kubernetes;

import io.surestate.api.ImageReference;
import java.nio.file.Path;
import java.util.Optional;

/** An image of a registry, of which {@code --image-dir} has a copy. */
public record RegistryImage(ImageReference reference) {
    static Optional<RegistryImage> parse(String text) {
        return ImageReference.parse(text).map(RegistryImage::new);
    }

    /** The directory of its OCI layout. */
    public Path layout(String imageDir) {
        return Path.of(imageDir, reference.name().replace(':', '_'));
    }

    /** Its name on a node. A digest becomes a tag, because copying to a layout can change it. */
    String localName(String imageDir) {
        return layout(imageDir) + reference.version().replace("@sha256:", ":sha256-");
    }

    /** A shell command that copies it from its registry. */
    public String copyCommand(String imageDir) {
        return "mkdir -p " + quoted(layout(imageDir).toString()) + " && skopeo copy docker://" + reference + " "
                + quoted("oci:" + localName(imageDir));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
