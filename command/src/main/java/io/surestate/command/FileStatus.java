package io.surestate.command;

/**
 * Holds the type and the permissions of a file, as the field {@code st_mode} of stat(2) has them, and whether the caller may write to
 * it.
 */
public record FileStatus(int mode, boolean writable) {
    private static final int TYPE = 0xF000;
    private static final int REGULAR = 0x8000;
    private static final int DIRECTORY = 0x4000;
    private static final int CHARACTER_DEVICE = 0x2000;
    private static final int OTHERS_READ = 4;
    private static final int ANY_EXECUTE = 0b001_001_001;

    public boolean isRegularFile() {
        return (mode & TYPE) == REGULAR;
    }

    public boolean isDirectory() {
        return (mode & TYPE) == DIRECTORY;
    }

    /** Terminals are such devices. */
    public boolean isCharacterDevice() {
        return (mode & TYPE) == CHARACTER_DEVICE;
    }

    public boolean isExecutable() {
        return (mode & ANY_EXECUTE) != 0;
    }

    public boolean isReadableByOthers() {
        return (mode & OTHERS_READ) != 0;
    }
}
