package io.surestate.api.limits;

/** Limits of files that Surestate reads: manifests, hardware descriptions and traces. */
public interface FileLimits {
    /** One manifest or configuration file. */
    int MANIFEST_BYTES_MAX = 1 << 20;

    /** Nesting of a manifest. */
    int MANIFEST_DEPTH_MAX = 32;

    /** Simulation: bytes of one trace, unpacked. */
    long TRACE_BYTES_MAX = 2L << 30;

    /** Simulation: characters of one line of a trace. */
    int TRACE_LINE_CHARS_MAX = 64 << 10;

    /** Simulation: jobs of one trace. */
    int TRACE_JOBS_MAX = 10_000_000;

    /** One file that describes hardware. */
    int HARDWARE_FILE_BYTES_MAX = 16 << 20;

    /** One line of such a file, where it has lines. */
    int HARDWARE_LINE_CHARS_MAX = 64 << 10;

    /** Elements of such a file, and how deep they nest, where it is XML. */
    int HARDWARE_ELEMENTS_MAX = 500_000;

    int HARDWARE_DEPTH_MAX = 64;

    /** Files that one hardware file includes, directly or not. */
    int HARDWARE_INCLUDES_MAX = 1024;
}
