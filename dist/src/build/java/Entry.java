import java.nio.file.Path;

/**
 * One file of a package or of the tar archive.
 *
 * @param path where it is installed
 * @param source its content, or the target of a link
 */
record Entry(Kind kind, String path, Path source) {
    enum Kind {
        FILE(0644),
        PROGRAM(0755),
        /** An upgrade keeps it if it was edited. */
        CONFIG(0644),
        LINK(0777);

        final int mode;

        Kind(int mode) {
            this.mode = mode;
        }
    }
}
