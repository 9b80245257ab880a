package io.surestate.api;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The checksum of a backup and of its files, as servers and clients compute it. */
public final class BackupChecksum {
    private BackupChecksum() {}

    public static MessageDigest create() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("digest: SHA-256 (expected: one that every Java runtime has)", missing);
        }
    }
}
