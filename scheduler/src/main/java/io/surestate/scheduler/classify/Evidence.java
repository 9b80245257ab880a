package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobType;

/**
 * One indication of a type.
 *
 * @param reason for display
 */
record Evidence(Rank rank, JobType type, String reason) {
    private static final int WORD_CHARS_MAX = 48;

    /** The strongest first. */
    enum Rank {
        /** What runs: a known program, or the name or mode of a script. */
        PROGRAM,
        /** What was stated for earlier jobs of the kind. */
        HISTORY,
        /** Typical options, a launcher of machine learning, or the image of a known program. */
        OPTIONS,
        /** What jobs of several types use: an MPI launcher, or a tool that prepares data. */
        TOOL,
        /** The job's name and its modules. */
        CONTEXT,
        SHAPE
    }

    /** Quotes a word of the user's, cut short and without characters that a terminal would act on. */
    static Evidence of(Rank rank, JobType type, String what, String word) {
        StringBuilder reason = new StringBuilder(what).append(' ');
        for (int at = 0; at < Math.min(word.length(), WORD_CHARS_MAX); at++) {
            char next = word.charAt(at);
            reason.append(next >= ' ' && next <= '~' ? next : '?');
        }
        return new Evidence(rank, type, reason + (word.length() > WORD_CHARS_MAX ? "..." : ""));
    }
}
