package io.surestate.bench.faults.testbed;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What a process logs from now on. Immutable. */
public final class LogTail {
    private final Path log;
    private final long offset;

    LogTail(Path log) {
        this.log = log;
        offset = log.toFile().length();
    }

    /** The first match of a regular expression. */
    public Optional<String> find(String pattern) {
        return Pattern.compile(pattern)
                .matcher(TextFiles.readFrom(log, offset))
                .results()
                .map(MatchResult::group)
                .findFirst();
    }
}
