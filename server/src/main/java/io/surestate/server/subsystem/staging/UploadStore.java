package io.surestate.server.subsystem.staging;

import com.google.protobuf.ByteString;
import io.surestate.api.Checksums;
import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import io.surestate.api.access.Portals;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.UploadPart;
import io.surestate.api.v1.UploadPartKey;
import io.surestate.manifest.Quantity;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.disk.Directories;
import io.surestate.server.share.SharedLimit;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The uploads on this server's disk, as {@code TENANT/UPLOAD/PART}. One thread at a time; calls block. */
final class UploadStore {
    /** Uploads must never take the last space of the Raft log. */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private static final long COPY_FREE_BYTES_MIN = 64L << 20;

    /** Each part counts at least as much, which bounds the number of files. */
    private static final long PART_BYTES_MIN = 128 << 10;

    private final Path root;
    private final long tenantBytesMax;
    private final long bytesMax;

    /** By tenant; empty before the first write. */
    private Optional<Map<String, Long>> used = Optional.empty();

    /** Who has written each upload since this server started. The disk does not say, so older ones count for nobody. */
    private final Map<Path, Written> written = new HashMap<>();

    private record Written(String tenant, String principal, long bytes) {
        Written plus(Written more) {
            return new Written(tenant, principal, bytes + more.bytes);
        }
    }

    UploadStore(Path root, long tenantBytesMax, long bytesMax) {
        this.root = root;
        this.tenantBytesMax = tenantBytesMax;
        this.bytesMax = bytesMax;
    }

    /** Names a whole upload, whatever the key's index. Refuses a malformed key. */
    static Path upload(UploadPartKey key) {
        Problems.require(Names.subdomainProblem("tenant", key.getTenant()));
        Problems.range("index", key.getIndex(), 0, StagingLimits.PARTS_MAX - 1);
        if (!ImageReference.isDigest(key.getDigest())) {
            throw Problems.invalid(Names.message("digest", key.getDigest(), "sha256: and 64 hexadecimal digits"));
        }
        byte[] name =
                Checksums.sha256().digest((key.getDigest() + key.getPrincipal()).getBytes(StandardCharsets.UTF_8));
        return Path.of(key.getTenant(), HexFormat.of().formatHex(name));
    }

    /** Returns whether any part of an upload is here. Any thread may call this. */
    boolean has(UploadPartKey key) {
        return Files.isDirectory(root.resolve(upload(key)));
    }

    /** Returns the first part of an upload that is not here. */
    Optional<UploadPartKey> firstMissing(UploadPartKey key) throws IOException {
        Path directory = root.resolve(upload(key));
        for (int index = 0; index < StagingLimits.PARTS_MAX; index++) {
            Path file = directory.resolve(Integer.toString(index));
            if (!Files.exists(file)) {
                return Optional.of(key.toBuilder().setIndex(index).build());
            }
            if (Files.size(file) < StagingLimits.PART_BYTES) {
                break;
            }
        }
        return Optional.empty();
    }

    void write(UploadPart part) throws IOException {
        write(part, true);
    }

    /** Writes a part that the cluster has admitted before, so the limits of new uploads do not apply. */
    void writeCopy(UploadPart part) throws IOException {
        write(part, false);
    }

    private void write(UploadPart part, boolean isNew) throws IOException {
        Path directory = root.resolve(upload(part.getKey()));
        Path file = directory.resolve(Integer.toString(part.getKey().getIndex()));
        String tenant = part.getKey().getTenant();
        long growth = Math.max(PART_BYTES_MIN, part.getData().size()) - (Files.exists(file) ? charged(file) : 0);
        Files.createDirectories(root);
        if (growth > 0 && isNew) {
            requireQuota(tenant, part.getKey().getPrincipal(), growth);
        }
        long freeBytesMin = isNew ? FREE_BYTES_MIN : COPY_FREE_BYTES_MIN;
        if (growth > 0 && Files.getFileStore(root).getUsableSpace() < freeBytesMin) {
            throw full("on the servers' disks", Quantity.formatBytes(freeBytesMin) + " free beside them");
        }
        // The count must not include this part already.
        Map<String, Long> counted = used();
        Files.createDirectories(directory);
        Path partial = root.resolve(".partial");
        try (FileChannel out = FileChannel.open(
                partial, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            part.getData().writeTo(Channels.newOutputStream(out));
            out.force(true);
        }
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        counted.merge(tenant, growth, Long::sum);
        written.merge(directory, new Written(tenant, part.getKey().getPrincipal(), growth), Written::plus);
        for (Path level : List.of(directory, root.resolve(tenant), root, root.resolve(".."))) {
            Directories.sync(level);
        }
    }

    private void requireQuota(String tenant, String principal, long growth) throws IOException {
        long total = used().values().stream().mapToLong(Long::longValue).sum();
        Predicate<Written> own =
                upload -> Portals.credentialHolder(upload.principal()).equals(Portals.credentialHolder(principal));
        LongSupplier ownInTenant =
                () -> writtenBytes(own.and(upload -> upload.tenant().equals(tenant)));
        if (!SharedLimit.above(tenantBytesMax).admits(used().getOrDefault(tenant, 0L), ownInTenant, growth)) {
            throw full("of tenant " + tenant, "at most " + Quantity.formatBytes(tenantBytesMax));
        }
        if (!SharedLimit.above(bytesMax).admits(total, () -> writtenBytes(own), growth)) {
            throw full("of all tenants", "at most " + Quantity.formatBytes(bytesMax));
        }
    }

    private long writtenBytes(Predicate<Written> selected) {
        return written.values().stream()
                .filter(selected)
                .mapToLong(Written::bytes)
                .sum();
    }

    private static Refused full(String whose, String expected) {
        return Refused.of(
                ErrorCode.ERROR_CODE_TOO_LARGE,
                "uploads " + whose + ": too large (expected: " + expected + "; each is deleted "
                        + Quantity.formatDuration(StagingLimits.UNUSED_MILLIS) + " after its last job has ended)");
    }

    Optional<UploadPart> read(UploadPartKey key) throws IOException {
        Path file = root.resolve(upload(key)).resolve(Integer.toString(key.getIndex()));
        return Files.exists(file)
                ? Optional.of(UploadPart.newBuilder()
                        .setData(ByteString.copyFrom(Files.readAllBytes(file)))
                        .build())
                : Optional.empty();
    }

    /** Deletes the uploads that have been neither written nor in use for a while. */
    void collect(Set<Path> inUse, Instant now) throws IOException {
        used = Optional.empty();
        for (Path tenant : children(root)) {
            for (Path upload : children(tenant)) {
                if (inUse.contains(root.relativize(upload))) {
                    Files.setLastModifiedTime(upload, FileTime.from(now));
                } else if (now.toEpochMilli()
                                - Files.getLastModifiedTime(upload).toMillis()
                        > StagingLimits.UNUSED_MILLIS) {
                    Directories.delete(upload);
                    written.remove(upload);
                }
            }
            if (children(tenant).isEmpty()) {
                Files.delete(tenant);
            }
        }
    }

    private Map<String, Long> used() throws IOException {
        if (used.isEmpty()) {
            Map<String, Long> counted = new HashMap<>();
            for (Path tenant : children(root)) {
                for (Path upload : children(tenant)) {
                    for (Path part : children(upload)) {
                        counted.merge(String.valueOf(tenant.getFileName()), charged(part), Long::sum);
                    }
                }
            }
            used = Optional.of(counted);
        }
        return used.get();
    }

    private static long charged(Path part) throws IOException {
        return Math.max(PART_BYTES_MIN, Files.size(part));
    }

    private static List<Path> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
