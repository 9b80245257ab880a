package io.surestate.agent.files;

import io.grpc.Attributes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reads the agent's own files, which lie on the node's disks. Stateless. */
final class LocalFiles implements FileAccess {
    @Override
    public Optional<Attributes> attributes(Path path, LinkOption... options) throws IOException {
        try {
            Map<String, Object> found = Files.readAttributes(path, "unix:mode,size,lastModifiedTime", options);
            return Optional.of(new Attributes(
                    (int) found.getOrDefault("mode", 0),
                    (long) found.getOrDefault("size", 0L),
                    ((FileTime) found.getOrDefault("lastModifiedTime", FileTime.fromMillis(0))).to(TimeUnit.SECONDS)));
        } catch (AccessDeniedException closed) {
            throw closed;
        } catch (FileSystemException absentOrBelowAFile) {
            return Optional.empty();
        }
    }

    @Override
    public List<String> list(Path directory, int limit) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.limit(limit)
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .toList();
        }
    }

    @Override
    public String readLink(Path link) throws IOException {
        return Files.readSymbolicLink(link).toString();
    }

    @Override
    public Path realPath(Path path) throws IOException {
        return path.toRealPath();
    }

    @Override
    public InputStream open(Path file) throws IOException {
        return Files.newInputStream(file);
    }
}
