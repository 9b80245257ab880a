package io.surestate.agent.oci;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/** Gives an unpacked file the attributes of its entry. Stateless. */
final class FileAttributes {
    private static final String USER_ATTRIBUTE = "SCHILY.xattr.user.";

    private FileAttributes() {}

    /** @param owners takes root */
    static void apply(TarArchiveEntry entry, Path target, boolean owners) throws IOException {
        if (owners) {
            Files.setAttribute(target, "unix:uid", (int) entry.getLongUserId(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(target, "unix:gid", (int) entry.getLongGroupId(), LinkOption.NOFOLLOW_LINKS);
        }
        if (!entry.isSymbolicLink()) {
            // After the owner, whose change clears the set-user-ID bit.
            Files.setAttribute(target, "unix:mode", entry.getMode() & 07777);
        }
        // Java opens a file to set the rest, and opening a pipe blocks.
        if (entry.isFIFO()) {
            return;
        }
        if (!entry.isSymbolicLink()) {
            extended(entry, target);
        }
        Files.getFileAttributeView(target, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setTimes(entry.getLastModifiedTime(), null, null);
    }

    private static void extended(TarArchiveEntry entry, Path target) throws IOException {
        for (Map.Entry<String, String> header : entry.getExtraPaxHeaders().entrySet()) {
            String key = header.getKey();
            if (key.startsWith(USER_ATTRIBUTE) && !key.startsWith(USER_ATTRIBUTE + "overlay.")) {
                try {
                    Files.setAttribute(
                            target,
                            "user:" + key.substring(USER_ATTRIBUTE.length()),
                            header.getValue().getBytes(StandardCharsets.UTF_8));
                } catch (FileSystemException unsupported) {
                    // The specification asks for them only where the file system has them.
                }
            }
        }
    }
}
