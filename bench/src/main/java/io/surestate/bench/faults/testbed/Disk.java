package io.surestate.bench.faults.testbed;

import java.nio.file.Path;

/** An ext4 file system in an image file, mounted as the data directory of one process. Not thread-safe. */
public final class Disk {
    /** The ioctl EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH, which writes neither data nor journal. */
    private static final String SHUT_DOWN =
            "open my $d, '<', $ARGV[0] or die $!; my $how = pack 'L', 2; ioctl $d, 0x8004587D, $how or die $!";

    private static final int BLOCK_BYTES = 4_096;

    private final Path image;
    private final Path directory;

    Disk(Path image, Path directory) {
        this.image = image;
        this.directory = directory;
        Shell.run("mkdir", "-p", directory);
        Shell.run("mkfs.ext4", "-q", "-b", BLOCK_BYTES, "-m", 0, "-E", "lazy_journal_init=1", image, "1G");
        mount();
        Shell.run("rmdir", directory.resolve("lost+found"));
    }

    public Path directory() {
        return directory;
    }

    /** Drops all that is not synced. Every access fails with an I/O error until {@link #remount}. */
    public void fail() {
        Shell.run("perl", "-e", SHUT_DOWN, directory);
    }

    /** No process may be using the disk. */
    public void remount() {
        Shell.run("umount", directory);
        mount();
    }

    /** Every write blocks until {@link #resume}. */
    public void hang() {
        Shell.run("fsfreeze", "--freeze", directory);
    }

    public void resume() {
        Shell.run("fsfreeze", "--unfreeze", directory);
    }

    /** Takes all free blocks. Call it again to take those that were freed since. */
    public void fill() {
        long free = directory.toFile().getUsableSpace();
        if (free >= BLOCK_BYTES) {
            // It fails when the last blocks go to the file's own metadata, and keeps what it got.
            Shell.run(
                    "sh",
                    "-c",
                    "fallocate -l $0 \"$1\" || true",
                    filler().toFile().length() + free,
                    filler());
        }
    }

    public void free() {
        Shell.run("rm", "-f", filler());
    }

    private Path filler() {
        return directory.resolve("filler");
    }

    private void mount() {
        Shell.run("mount", "-o", "loop,noinit_itable", image, directory);
    }
}
