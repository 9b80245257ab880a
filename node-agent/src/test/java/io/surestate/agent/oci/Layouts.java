package io.surestate.agent.oci;

import static java.util.Map.entry;

import com.github.luben.zstd.Zstd;
import io.surestate.api.Checksums;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Writes OCI image layouts. */
public final class Layouts {
    static final FileTime TIME = FileTime.from(Instant.parse("2020-02-02T02:02:02Z"));

    private static final String TYPE = "application/vnd.oci.image.";

    private final Path directory;
    private final List<String> layers = new ArrayList<>();
    private final List<String> diffIds = new ArrayList<>();

    public Layouts(Path directory) {
        this.directory = directory;
    }

    /** A layer in the making. */
    public static final class Layer {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, "UTF-8");

        public Layer() {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        }

        /** An entry with attributes of the caller's choice. */
        Layer entry(String name, String content, int mode, Consumer<TarArchiveEntry> change) throws IOException {
            TarArchiveEntry entry = new TarArchiveEntry(name, true);
            change.accept(entry);
            return put(entry, content, mode);
        }

        public Layer file(String name, String content) throws IOException {
            return put(new TarArchiveEntry(name, true), content, 0644);
        }

        public Layer program(String name, byte[] content) throws IOException {
            TarArchiveEntry entry = new TarArchiveEntry(name, true);
            entry.setMode(0755);
            entry.setSize(content.length);
            tar.putArchiveEntry(entry);
            tar.write(content);
            tar.closeArchiveEntry();
            return this;
        }

        public Layer directory(String name) throws IOException {
            return put(new TarArchiveEntry(name + "/", true), "", 0755);
        }

        public Layer symlink(String name, String target) throws IOException {
            TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_SYMLINK, true);
            entry.setLinkName(target);
            return put(entry, "", 0777);
        }

        public Layer link(String name, String target) throws IOException {
            TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_LINK, true);
            entry.setLinkName(target);
            return put(entry, "", 0644);
        }

        Layer special(String name, byte type) throws IOException {
            return put(new TarArchiveEntry(name, type, true), "", 0644);
        }

        private Layer put(TarArchiveEntry entry, String content, int mode) throws IOException {
            byte[] text = content.getBytes(StandardCharsets.UTF_8);
            entry.setMode(mode);
            entry.setModTime(TIME);
            entry.setSize(text.length);
            tar.putArchiveEntry(entry);
            tar.write(text);
            tar.closeArchiveEntry();
            return this;
        }

        byte[] zipped() throws IOException {
            tar.close();
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
                gzip.write(bytes.toByteArray());
            }
            return packed.toByteArray();
        }
    }

    /** Adds a layer, compressed with gzip. */
    public Layouts with(Layer layer) throws IOException {
        return with(layer, "+gzip", layer.zipped());
    }

    /** Adds a layer, compressed with zstd. */
    public Layouts withZstd(Layer layer) throws IOException {
        layer.tar.close();
        return with(layer, "+zstd", Zstd.compress(layer.bytes.toByteArray()));
    }

    private Layouts with(Layer layer, String compression, byte[] packed) throws IOException {
        layers.add(descriptor("layer.v1.tar" + compression, blob(packed), ""));
        diffIds.add('"' + digest(layer.bytes.toByteArray()) + '"');
        return this;
    }

    private String descriptor(String type, String digest, String more) throws IOException {
        return "{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":%d%s}"
                .formatted(TYPE + type, digest, Files.size(file(digest)), more);
    }

    /** Writes the rest; gives the manifest's digest. */
    public String tagged(String tag, String... environment) throws IOException {
        return tag(tag, "manifest.v1+json", manifest(environment));
    }

    /** As {@link #tagged}, with an index in which the image of another platform comes first. */
    public String taggedWithIndex(String tag) throws IOException {
        String platform = ",\"platform\":{\"os\":\"linux\",\"architecture\":\"%s\"}";
        String other =
                new Layouts(directory).with(new Layer().file("other", "")).manifest();
        String index = "{\"schemaVersion\":2,\"mediaType\":\"%sindex.v1+json\",\"manifests\":[%s,%s]}"
                .formatted(
                        TYPE,
                        descriptor("manifest.v1+json", other, platform.formatted("s390x")),
                        descriptor("manifest.v1+json", manifest(), platform.formatted(architecture())));
        return tag(tag, "index.v1+json", blob(text(index)));
    }

    private static String architecture() {
        return System.getProperty("os.arch").replace("aarch64", "arm64");
    }

    private String manifest(String... environment) throws IOException {
        String env = List.of(environment).stream().map(text -> '"' + text + '"').collect(Collectors.joining(","));
        String config = blob(text(("{\"os\":\"linux\",\"architecture\":\"%s\",\"config\":{\"Env\":[%s]},"
                        + "\"rootfs\":{\"type\":\"layers\",\"diff_ids\":[%s]}}")
                .formatted(architecture(), env, String.join(",", diffIds))));
        return blob(text("{\"schemaVersion\":2,\"mediaType\":\"%smanifest.v1+json\",\"config\":%s,\"layers\":[%s]}"
                .formatted(TYPE, descriptor("config.v1+json", config, ""), String.join(",", layers))));
    }

    private String tag(String tag, String type, String digest) throws IOException {
        String name = ",\"annotations\":{\"org.opencontainers.image.ref.name\":\"" + tag + "\"}";
        Files.writeString(directory.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
        Files.writeString(
                directory.resolve("index.json"),
                "{\"schemaVersion\":2,\"manifests\":[" + descriptor(type, digest, name) + "]}");
        return digest;
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    Path file(String digest) {
        return directory.resolve("blobs/sha256").resolve(digest.substring("sha256:".length()));
    }

    String blob(byte[] content) throws IOException {
        Files.createDirectories(directory.resolve("blobs/sha256"));
        Files.write(file(digest(content)), content);
        return digest(content);
    }

    private static String digest(byte[] content) {
        return "sha256:" + HexFormat.of().formatHex(Checksums.sha256().digest(content));
    }
}
