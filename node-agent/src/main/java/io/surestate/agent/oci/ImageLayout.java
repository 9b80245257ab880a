package io.surestate.agent.oci;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.agent.files.FileAccess;
import io.surestate.api.ImageName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An image of an OCI image layout: which blobs it is made of. Immutable.
 *
 * <p>Source: OCI Image Format Specification 1.1, image layout, index, manifest and configuration.
 *
 * @param digest of its manifest
 * @param layers bottom first
 * @param environment as its configuration says
 */
public record ImageLayout(String digest, List<Layer> layers, Map<String, String> environment, ImageProcess process) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TAG = "org.opencontainers.image.ref.name";
    /** As the format calls what the JDK calls otherwise. */
    private static final Map<String, String> ARCHITECTURES = Map.of("aarch64", "arm64", "x86_64", "amd64");

    private static final int DOCUMENT_BYTES_MAX = 4 << 20;
    private static final int LAYERS_MAX = 256;
    private static final int NESTED_MAX = 4;

    public ImageLayout {
        layers = List.copyOf(layers);
    }

    enum Compression {
        NONE,
        GZIP,
        ZSTD
    }

    record Layer(Blob blob, Compression compression) {}

    /** The image as it is unpacked in this directory and known by this digest. */
    public RootFs at(Path root, String knownAs) {
        return new RootFs(root, knownAs, environment, process);
    }

    /** Whether the directory is a layout rather than a root file system. */
    static boolean isThere(Path directory, FileAccess files) throws IOException {
        return files.attributes(directory.resolve("oci-layout"))
                .filter(FileAccess.Attributes::isRegularFile)
                .isPresent();
    }

    /** Finds the image in its layout. @throws ImageException if it is not there or not whole */
    public static ImageLayout read(ImageName name, FileAccess files) throws IOException {
        Path directory = Path.of(name.path());
        JsonNode index = parse(directory.resolve("index.json"), index(files, directory));
        String digest = choose(directory, name, index.path("manifests"));
        JsonNode manifest = document(files, directory, digest);
        for (int depth = 0; manifest.has("manifests"); depth++) {
            if (depth == NESTED_MAX) {
                throw new ImageException(
                        "image " + directory + ": indexes within indexes (expected: at most " + NESTED_MAX + ")");
            }
            digest = ofThisMachine(directory.toString(), manifest.path("manifests"));
            manifest = document(files, directory, digest);
        }
        List<Layer> layers = layers(files, directory, manifest);
        JsonNode config = document(
                        files, directory, manifest.path("config").path("digest").asText())
                .path("config");
        return new ImageLayout(digest, layers, environment(config), ImageProcess.of(config));
    }

    private static String choose(Path directory, ImageName name, JsonNode manifests) throws ImageException {
        List<String> tags = new ArrayList<>();
        for (JsonNode entry : manifests) {
            String tag = entry.path("annotations").path(TAG).asText();
            String digest = entry.path("digest").asText();
            tags.add(tag.isEmpty() ? digest : tag);
            boolean requested = name.digest().isEmpty()
                    ? name.tag().equals(tag) || (name.tag().isEmpty() && manifests.size() == 1)
                    : name.digest().equals(digest);
            if (requested) {
                return digest;
            }
        }
        String requested = name.digest().isEmpty() ? "tag \"" + name.tag() + "\"" : name.digest();
        throw new ImageException(
                "image " + directory + ": no " + requested + " (expected: one of " + String.join(", ", tags) + ")");
    }

    /** The digest of the first manifest of an index that is for this machine's platform. */
    public static String ofThisMachine(String image, JsonNode manifests) throws ImageException {
        String architecture = ARCHITECTURES.getOrDefault(System.getProperty("os.arch"), System.getProperty("os.arch"));
        for (JsonNode entry : manifests) {
            if (entry.path("platform").path("architecture").asText().equals(architecture)
                    && entry.path("platform").path("os").asText().equals("linux")) {
                return entry.path("digest").asText();
            }
        }
        throw new ImageException("image " + image + ": none for linux/" + architecture);
    }

    private static List<Layer> layers(FileAccess files, Path directory, JsonNode manifest) throws ImageException {
        List<Layer> layers = new ArrayList<>();
        for (JsonNode entry : manifest.path("layers")) {
            String type = entry.path("mediaType").asText();
            layers.add(new Layer(blob(files, directory, entry.path("digest").asText()), compression(directory, type)));
        }
        if (layers.isEmpty() || layers.size() > LAYERS_MAX) {
            throw new ImageException(
                    "image " + directory + ": " + layers.size() + " layers (expected: 1-" + LAYERS_MAX + ")");
        }
        return layers;
    }

    private static Compression compression(Path directory, String type) throws ImageException {
        if (type.matches(".*[+.]gzip")) {
            return Compression.GZIP;
        }
        if (type.matches(".*[+.]zstd")) {
            return Compression.ZSTD;
        }
        if (type.endsWith(".tar")) {
            return Compression.NONE;
        }
        throw new ImageException(
                "image " + directory + ": a layer of type " + type + " (expected: tar, plain or with gzip or zstd)");
    }

    private static Map<String, String> environment(JsonNode config) {
        Map<String, String> environment = new LinkedHashMap<>();

        for (JsonNode variable : config.path("Env")) {
            String text = variable.asText();
            int equals = text.indexOf('=');
            if (equals > 0 && text.indexOf(0) < 0) {
                environment.put(text.substring(0, equals), text.substring(equals + 1));
            }
        }
        return environment;
    }

    private static byte[] index(FileAccess files, Path directory) throws ImageException {
        try (InputStream index = files.open(directory.resolve("index.json"))) {
            return index.readAllBytes();
        } catch (IOException e) {
            throw new ImageException("image " + directory + ": index.json cannot be read: " + e);
        }
    }

    private static JsonNode document(FileAccess files, Path directory, String digest) throws IOException {
        return parse(directory, blob(files, directory, digest).read(in -> in.readNBytes(DOCUMENT_BYTES_MAX)));
    }

    private static Blob blob(FileAccess files, Path directory, String digest) throws ImageException {
        try {
            return new Blob(directory, digest, files);
        } catch (IllegalArgumentException e) {
            throw new ImageException("image " + directory + ": " + e.getMessage());
        }
    }

    private static JsonNode parse(Path image, byte[] text) throws ImageException {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new ImageException("image " + image + ": not JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new ImageException("image " + image + ": not JSON: " + e.getMessage());
        }
    }
}
