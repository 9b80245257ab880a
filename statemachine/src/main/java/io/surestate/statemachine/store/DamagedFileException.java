package io.surestate.statemachine.store;

import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A file of the database or of a snapshot differs from what was written. */
public final class DamagedFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message names the file and what is wrong with it */
    public DamagedFileException(String message) {
        super(message);
    }

    /** The description of the damage, if a failure was caused by a damaged file. */
    public static Optional<String> causeOf(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .filter(cause -> cause instanceof DamagedFileException || isCorruption(cause))
                .map(cause -> String.valueOf(cause.getMessage()))
                .findFirst();
    }

    private static boolean isCorruption(Throwable cause) {
        return cause instanceof RocksDBException rocks
                && rocks.getStatus() != null
                && rocks.getStatus().getCode() == Status.Code.Corruption;
    }
}
