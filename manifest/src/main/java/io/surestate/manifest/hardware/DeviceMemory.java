package io.surestate.manifest.hardware;

import java.util.List;

/**
 * Says who uses the memory of a GPU or a MIG instance.
 *
 * @param desktop says whether the GPU drives a display or belongs to Windows, whose programs the tool may not list
 */
public record DeviceMemory(long usedBytes, List<User> users, boolean desktop) {
    /** Describes a process. One whose share the tool cannot tell has all the memory that is used. */
    public record User(long pid, long bytes) {}

    public DeviceMemory {
        users = List.copyOf(users);
    }

    /** Returns the memory that is used although no listed process has it. */
    public long unownedBytes() {
        long unowned = usedBytes;
        for (User user : users) {
            unowned = Math.max(0, unowned - user.bytes());
        }
        return unowned;
    }
}
