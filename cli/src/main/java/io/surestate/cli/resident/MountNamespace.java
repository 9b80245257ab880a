package io.surestate.cli.resident;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Notices when this process is all that is left of a container, or of a call under {@code unshare}. Not thread-safe. */
final class MountNamespace {
    private static final Path PROC = Path.of("/proc");

    private final String name;
    private Path member = PROC.resolve("1");

    MountNamespace(String name) {
        this.name = name;
    }

    boolean isDeserted() {
        if (isThatOfInit() || contains(member)) {
            return false;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            Path self = PROC.resolve("self").toRealPath();
            for (Path process : processes) {
                if (!process.equals(self) && contains(process)) {
                    member = process;
                    return false;
                }
            }
            return true;
        } catch (IOException procIsGone) {
            return true;
        }
    }

    /** Only root may read init's link to its namespace, but no two namespaces have a mount with the same id. */
    private static boolean isThatOfInit() {
        Optional<String> init = firstMount("1");
        return init.isPresent() && init.equals(firstMount("self"));
    }

    private static Optional<String> firstMount(String process) {
        try (BufferedReader mounts =
                Files.newBufferedReader(PROC.resolve(process).resolve("mountinfo"), StandardCharsets.ISO_8859_1)) {
            return Optional.ofNullable(mounts.readLine());
        } catch (IOException hidden) {
            return Optional.empty();
        }
    }

    private boolean contains(Path process) {
        try {
            return Files.readSymbolicLink(process.resolve("ns/mnt")).toString().equals(name);
        } catch (IOException goneOrOfAnotherUser) {
            return false;
        }
    }
}
