package io.surestate.agent.progress;

import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.progress.GrowingFiles.Source;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the files to which processes print, also within containers. The agent may be root, so it opens only a file that belongs
 * to the account of the process. May block for ever.
 */
final class Redirects {
    private static final int FILES_MAX = 512;
    private static final List<String> OUTPUTS = List.of("fd/1", "fd/2");
    private static final List<String> OUTPUTS_OF_TEE = List.of("fd/1", "fd/3", "fd/4");

    private Redirects() {}

    /** Returns each once. */
    static List<Source> of(List<Member> processes, FileHelpers helpers) {
        Map<Object, Source> files = new LinkedHashMap<>();
        for (Member process : processes) {
            for (String output : process.stat().name().equals("tee") ? OUTPUTS_OF_TEE : OUTPUTS) {
                try {
                    PosixFileAttributes file =
                            Files.readAttributes(process.directory().resolve(output), PosixFileAttributes.class);
                    if (file.isRegularFile() && files.size() < FILES_MAX) {
                        files.putIfAbsent(file.fileKey(), new Source(file, reader(process, output, file, helpers)));
                    }
                } catch (IOException closed) {
                    // The process has no such output.
                }
            }
        }
        return List.copyOf(files.values());
    }

    private static GrowingFiles.Reader reader(
            Member process, String output, PosixFileAttributes file, FileHelpers helpers) {
        return (offset, length) -> {
            try {
                return GrowingFiles.readAndClose(open(process, output, file), offset, length);
            } catch (AccessDeniedException squashed) {
                String ids = process.ids();
                if (ids.isEmpty()) {
                    throw squashed;
                }
                return helpers.asAccount(ids).read(process.directory().resolve(output), offset, length);
            }
        };
    }

    private static FileChannel open(Member process, String output, PosixFileAttributes file) throws IOException {
        // Owners are compared by number, because the JDK's principals come from the name service.
        Map<String, Object> now = Files.readAttributes(process.directory().resolve(output), "unix:uid,fileKey");
        if (!file.fileKey().equals(now.get("fileKey"))
                || !Files.getAttribute(process.directory(), "unix:uid").equals(now.get("uid"))) {
            throw new IOException("the file of another account");
        }
        FileChannel channel = FileChannel.open(process.directory().resolve(output));
        if (!isOpenHere(process.directory().resolveSibling("self/fd"), process.link(output), file.fileKey())) {
            channel.close();
            throw new IOException("the process has replaced its output meanwhile");
        }
        return channel;
    }

    /** Java cannot ask a channel for its file. Only descriptors of that name are examined, because others may hang. */
    private static boolean isOpenHere(Path descriptors, String name, Object fileKey) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(descriptors)) {
            for (Path descriptor : open) {
                if (leadsTo(descriptor, name, fileKey)) {
                    return true;
                }
            }
            return false;
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean leadsTo(Path descriptor, String name, Object fileKey) {
        try {
            return Files.readSymbolicLink(descriptor).toString().equals(name)
                    && fileKey.equals(Files.readAttributes(descriptor, BasicFileAttributes.class)
                            .fileKey());
        } catch (IOException closed) {
            return false;
        }
    }
}
