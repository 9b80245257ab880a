package io.surestate.api.limits;

/** Limits of the files that tasks start with: uploads, results of earlier jobs, and data sets. */
public interface StagingLimits {
    /** Each part of an upload but the last. */
    int PART_BYTES = 1 << 20;

    /** Parts of one upload. */
    int PARTS_MAX = 256;

    /** All uploads of a tenant on one server. */
    long TENANT_BYTES_MAX = 1L << 30;

    /** All uploads on one server. */
    long SERVER_BYTES_MAX = 4L << 30;

    /** An upload that no live job and no service names is deleted after this time. */
    long UNUSED_MILLIS = 600_000;

    /** The upload and the inputs of one task, unpacked. */
    long UNPACKED_BYTES_MAX = 4L << 30;

    /** Files and directories of the same. */
    int ENTRIES_MAX = 100_000;

    /** Inputs of one group. */
    int INPUTS_MAX = 16;

    /** Tasks that the inputs of one group are copied from. */
    int SOURCES_MAX = 10_000;

    /** Data sets of one group. */
    int DATA_SETS_MAX = 8;

    /** The version of a data set. */
    int VERSION_CHARS_MAX = 128;

    /** Files and directories of one data set. */
    int DATA_SET_ENTRIES_MAX = 5_000_000;

    /** Directories of a data set within each other. */
    int DATA_SET_DEPTH_MAX = 64;

    /** Characters of a set-up command. */
    int SETUP_CHARS_MAX = 16_384;

    /** Files that decide the result of a set-up command. */
    int SETUP_FILES_MAX = 32;

    /** The size of each of them. */
    int SETUP_FILE_BYTES_MAX = 64 << 20;

    /** Copies of data sets that one node keeps and reports. */
    int COPIES_MAX = 256;

    /** Sizes of data sets that one node reports. */
    int DATA_SET_SIZES_MAX = 64;
}
