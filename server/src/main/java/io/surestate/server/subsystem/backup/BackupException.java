package io.surestate.server.subsystem.backup;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A backup cannot be written or used; the message says why, for the operator. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1L;

    BackupException(String message) {
        super(message);
    }

    BackupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
