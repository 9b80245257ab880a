package io.surestate.agent.copier;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Talks to the agent, and keeps the copy within the space that the agent has granted. Thread-safe. */
final class Progress {
    static final long BYTES_MAX = 1L << 56;
    private static final long REPORT_BYTES = 16 << 20;

    private final InputStream requests;
    private final OutputStream replies;
    private long grantedBytes;
    private long grantedFiles;
    private long usedBytes;
    private long usedFiles;
    private long copied;
    private long unreported;

    Progress(InputStream requests, OutputStream replies) {
        this.requests = requests;
        this.replies = replies;
    }

    /** Reads the agent's next field. */
    synchronized String field() throws IOException {
        StringBuilder field = new StringBuilder();
        for (int next = requests.read(); next != 0; next = requests.read()) {
            if (next < 0) {
                throw new EOFException("the agent is gone");
            }
            field.append((char) next);
        }
        return field.toString();
    }

    /** This fails once the agent is gone, which ends the process. */
    synchronized void tell(String line) throws IOException {
        replies.write((line + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Tells the measured space, and returns the directory for the copy. */
    synchronized String begin(long bytes, long files) throws IOException {
        grantedBytes = bytes;
        grantedFiles = files;
        tell("need " + bytes + " " + files);
        return field();
    }

    /** Takes space if it has been granted, and returns whether it did. */
    synchronized boolean claimGranted(long bytes, long files) {
        boolean fits = usedBytes + bytes <= grantedBytes && usedFiles + files <= grantedFiles;
        usedBytes += fits ? bytes : 0;
        usedFiles += fits ? files : 0;
        return fits;
    }

    /** Takes space, and asks for more if the source proves larger than it was measured. */
    synchronized void claim(long bytes, long files) throws IOException {
        while (!claimGranted(bytes, files)) {
            tell("need " + Math.max(usedBytes + bytes, grantedBytes) + " " + Math.max(usedFiles + files, grantedFiles));
            grantedBytes = Long.parseLong(field());
            grantedFiles = Long.parseLong(field());
        }
    }

    /** Notes one step of the work, in which so much was written. */
    synchronized void advance(long bytes) throws IOException {
        copied += bytes;
        unreported += bytes + Status.BLOCK;
        if (unreported >= REPORT_BYTES) {
            unreported = 0;
            tell("copied " + copied + " " + usedFiles);
        }
    }

    synchronized void done() throws IOException {
        tell("done " + usedBytes + " " + usedFiles);
    }
}
