package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobType;

/**
 * One indication of a job's type.
 *
 * @param reason the text that users see
 */
record Evidence(Rank rank, JobType type, String reason) {
    private static final int WORD_CHARS_MAX = 48;

    /** The sources of evidence, from the strongest to the weakest. */
    enum Rank {
        /** The job runs a known program, or a script with a telling name or mode. */
        PROGRAM,
        /** Users stated the type for earlier jobs of the kind. */
        HISTORY,
        /** The job has typical options, a machine-learning launcher, or the image of a known program. */
        OPTIONS,
        /** The job uses something that several types use, such as an MPI launcher or a tool that prepares data. */
        TOOL,
        /** The job's name or its modules suggest the type. */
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
