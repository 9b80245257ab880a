package io.surestate.agent.storage;

import io.surestate.manifest.Quantity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Divides file systems among the disks that lie on them, so that no byte is offered twice. Pure. */
public final class DiskSizes {
    private DiskSizes() {}

    /**
     * Describes one disk.
     *
     * @param fileSystem is equal for the disks of one file system
     * @param usableBytes is the size of that file system without its reserve
     * @param cacheBytes is what the cache of data sets may take of it
     * @param stated is the operator's size
     */
    public record Request(String name, Object fileSystem, long usableBytes, long cacheBytes, OptionalLong stated) {}

    /**
     * Returns the size of each disk by its name. Those without a stated size share equally what the others leave.
     *
     * @throws IllegalStateException if a file system is too small for its disks
     */
    public static Map<String, Long> of(List<Request> disks) {
        Map<String, Long> sizes = new HashMap<>();
        for (List<Request> together : disks.stream()
                .collect(Collectors.groupingBy(Request::fileSystem))
                .values()) {
            long available = together.get(0).usableBytes() - together.get(0).cacheBytes();
            long left = available;
            for (Request disk : together) {
                left = Math.max(-1, left - disk.stated().orElse(0));
            }
            long unstated =
                    together.stream().filter(disk -> disk.stated().isEmpty()).count();
            long each = (Math.max(0, left) / Math.max(1, unstated)) >> 20 << 20;
            if (left < 0 || (unstated > 0 && each == 0)) {
                throw new IllegalStateException("storage.disks: "
                        + together.stream().map(Request::name).collect(Collectors.joining(", "))
                        + " (expected: sizes of at most " + Quantity.formatBytes(Math.max(0, available) >> 20 << 20)
                        + " together, which their file system has beside its reserve"
                        + (together.get(0).cacheBytes() == 0
                                ? ""
                                : " and the storage.dataSetCacheSize of "
                                        + Quantity.formatBytes(together.get(0).cacheBytes()))
                        + ")");
            }
            together.forEach(disk -> sizes.put(disk.name(), disk.stated().orElse(each)));
        }
        return sizes;
    }
}
