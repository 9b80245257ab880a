package io.surestate.agent.dataset;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.cache.Space;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Holds the space of the copies that are being written, which lasts until a cancelled one is deleted. Its monitor orders evictions.
 * Thread-safe; every call may block.
 */
final class Reservations {
    private final DiskCache disk;
    private final Set<Copy> copies = new HashSet<>();

    Reservations(DiskCache disk) {
        this.disk = disk;
    }

    /** Evicts what is necessary for all the wanted entries and reserves this copy's part, or does neither and returns false. */
    synchronized boolean reserve(Copy copy, Map<String, Space> wanted) throws IOException {
        Space own = wanted.getOrDefault(copy.name, Space.NONE);
        Map<String, DiskCache.Coming> coming = coming(wanted, copy);
        coming.merge(copy.name, new DiskCache.Coming(own, copy.written), DiskCache.Coming::plus);
        if (!disk.makeRoom(coming)) {
            return false;
        }
        copy.reserved = own;
        copies.add(copy);
        return true;
    }

    /** Evicts what is necessary for the entries in use and the copies under way, and returns whether those fit. */
    synchronized boolean makeRoom() throws IOException {
        return disk.makeRoom(coming(Map.of(), new Copy("")));
    }

    synchronized boolean hasRoom(Map<String, Space> wanted) throws IOException {
        return disk.hasRoom(coming(wanted, new Copy("")));
    }

    /** Returns what is reserved or wanted, apart from one copy. */
    private Map<String, DiskCache.Coming> coming(Map<String, Space> wanted, Copy apart) {
        Map<String, DiskCache.Coming> coming = new HashMap<>();
        copies.stream()
                .filter(copy -> !copy.equals(apart))
                .forEach(copy -> coming.merge(copy.name, copy.coming(), DiskCache.Coming::plus));
        wanted.forEach((name, space) -> {
            if (!name.equals(apart.name)) {
                coming.putIfAbsent(name, new DiskCache.Coming(space, Space.NONE));
            }
        });
        return coming;
    }

    synchronized void release(Copy copy) {
        copies.remove(copy);
    }

    /** Removes what an earlier agent left incomplete, and evicts copies if others have filled the disk. */
    synchronized void clean() throws IOException {
        disk.sweep();
        disk.evict(0);
    }
}
