package io.surestate.agent.dataset;

import io.surestate.agent.files.HeldFiles;
import io.surestate.agent.launch.TaskView;
import io.surestate.api.Checksums;
import io.surestate.api.ImageName;
import io.surestate.api.Names;
import io.surestate.api.StagedFiles;
import io.surestate.api.Words;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ResolvedImage;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Computes the id of a set-up command's result from all that decides it. It may hang with the files.
 *
 * @param staged has the task's upload and inputs
 * @param files reads with the rights of the task's account
 */
record SetupKey(DesiredTask task, Path staged, TaskView view, HeldFiles files) {
    private static final int PART_BYTES = 1 << 20;

    String id() throws IOException {
        TaskGroup group = task.getGroup();
        List<String> parts = new ArrayList<>(List.of(
                "setup", task.getTenant(), task.getPrincipal(), group.getUser(), group.getImage(), imageVersion()));
        parts.add(group.getSetup().getCommand());
        for (String file : group.getSetup().getFilesList()) {
            parts.addAll(List.of(file, digest(file)));
        }
        byte[] key = String.join("\0", parts).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Checksums.sha256().digest(key), 0, DataSets.ID_CHARS / 2);
    }

    /** A tag can move, also in an image layout on the node. A root file system has only its path. */
    private String imageVersion() throws IOException {
        String image = task.getGroup().getImage();
        Optional<ImageName> local = ImageName.parse(image);
        if (local.isEmpty()) {
            return task.getImagesList().stream()
                    .filter(resolved -> resolved.getReference().equals(image))
                    .map(ResolvedImage::getDigest)
                    .collect(Collectors.joining());
        }
        try {
            return onNode(local.get().path() + "/index.json");
        } catch (IOException failed) {
            if (String.valueOf(failed.getMessage()).matches(".*: (No such file or directory|Not a directory)")) {
                return "";
            }
            throw failed;
        }
    }

    private String digest(String file) throws IOException {
        TaskGroup group = task.getGroup();
        if (file.startsWith("/")) {
            return onNode(file);
        }
        if (!StagedFiles.areNeededBy(group)) {
            return onNode(
                    (group.getWorkingDir().isEmpty() ? group.getSubmitDir() : group.getWorkingDir()) + "/" + file);
        }
        Path path = staged.resolve(file);
        if (!Files.isRegularFile(path) || !path.toRealPath().startsWith(staged.toRealPath())) {
            throw new IOException(Names.message("files", file, "a file of the upload"));
        }
        requireSmall(file, Files.size(path));
        return digestOf(sink -> Files.copy(path, sink));
    }

    private String onNode(String path) throws IOException {
        HeldFiles.Held file = files.open(path);
        if (view.hides(file.real())) {
            throw new IOException(path + ": " + Source.HIDDEN);
        }
        if (!file.attributes().isRegularFile()) {
            throw new IOException(Names.message("files", path, "a regular file"));
        }
        requireSmall(path, file.attributes().size());
        return digestOf(sink -> {
            for (long offset = 0; offset <= file.attributes().size(); offset += PART_BYTES) {
                files.read(file, offset, PART_BYTES, sink);
            }
        });
    }

    private static void requireSmall(String file, long bytes) throws IOException {
        if (bytes > StagingLimits.SETUP_FILE_BYTES_MAX) {
            throw new IOException(
                    Names.message("files", file, "at most " + Words.bytes(StagingLimits.SETUP_FILE_BYTES_MAX)));
        }
    }

    private interface Content {
        void writeTo(OutputStream sink) throws IOException;
    }

    private static String digestOf(Content content) throws IOException {
        MessageDigest sha256 = Checksums.sha256();
        content.writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
        return HexFormat.of().formatHex(sha256.digest());
    }
}
