package io.surestate.agent.dataset;

import io.surestate.agent.cache.Space;
import io.surestate.agent.copier.CopierMain;
import io.surestate.agent.files.HeldFiles;
import io.surestate.agent.files.MountTable;
import io.surestate.agent.host.Account;
import io.surestate.agent.launch.TaskView;
import io.surestate.api.limits.StagingLimits;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One process of {@link CopierMain}, which reads a data set with the rights of a task's account. It serves {@link #measure} and then
 * {@link #copyTo}. Only {@link #kill} is thread-safe, and any other call may never return.
 */
final class Source implements AutoCloseable {
    static final String HIDDEN =
            "hidden from tasks (expected: outside temporary directories and those of the kernel and the agent)";

    private final Process process;
    private final BufferedReader lines;
    private final List<String> request = new ArrayList<>();

    /** Makes room for a source that proves larger than it was measured. */
    interface Growth {
        /** Returns the space that the copy may take now, which is at least what it needs. */
        Space grant(Space needed) throws IOException;
    }

    private record Line(String word, Space space) {}

    Source(DataSetCache.Settings settings, TaskView view, String path) throws IOException {
        request.addAll(List.of(
                view.account().map(Account::ids).orElse(""),
                path,
                Integer.toString(StagingLimits.DATA_SET_ENTRIES_MAX),
                Integer.toString(StagingLimits.DATA_SET_DEPTH_MAX)));
        // Of two entries for a path, the later counts.
        view.allHidden().forEach(hidden -> request.addAll(List.of(hidden.toString(), HIDDEN)));
        view.shown().forEach(shown -> request.addAll(List.of(shown.toString(), "")));
        MountTable.read()
                .missing(settings.dataDir())
                .all()
                .forEach(mount -> request.addAll(List.of(mount.point().toString(), mount.reason())));
        request.add("");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms16m",
                        "-Xmx2g",
                        "-Xmn8m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-Xlog:disable",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        Path.of(URI.create(CopierMain.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toString()))
                                .toString(),
                        CopierMain.class.getName())
                .directory(new File("/"))
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        process = builder.start();
        lines = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Throws unless the task could open the top of the data set. That takes a smaller process than a copy. */
    static void check(HeldFiles files, TaskView view, String path) throws IOException {
        HeldFiles.Held top = files.open(path);
        if (view.hides(top.real())) {
            throw new IOException(path + ": " + HIDDEN);
        }
        if (top.attributes().isDirectory()) {
            var _ = files.nextNames(top);
        } else if (top.attributes().isRegularFile()) {
            files.read(top, 0, 0, OutputStream.nullOutputStream());
        } else {
            throw new IOException(path + ": a special file (expected: a file or a directory)");
        }
    }

    /** Returns the space that a copy takes, as far as the attributes of the files tell. */
    Space measure() throws IOException {
        send(String.join("\0", request));
        return next(any -> {}).space();
    }

    /**
     * Writes the copy to {@code data} in an empty directory, which only the account can then pass. Returns the space that it takes.
     *
     * @param progress is told from time to time how much has been written
     */
    Space copyTo(Path home, Growth growth, Consumer<Space> progress) throws IOException {
        try {
            send(home.toAbsolutePath().toString());
            Line line = next(progress);
            for (; line.word().equals("need"); line = next(progress)) {
                Space granted = growth.grant(line.space());
                send(Long.toString(granted.bytes()), Long.toString(granted.files()));
            }
            return line.space();
        } finally {
            // The caller deletes a copy that has failed, so no worker may still write to it.
            var _ = process.destroyForcibly().onExit().join();
        }
    }

    private void send(String... fields) throws IOException {
        process.getOutputStream().write((String.join("\0", fields) + "\0").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    private Line next(Consumer<Space> progress) throws IOException {
        for (String text = lines.readLine(); text != null; text = lines.readLine()) {
            if (text.equals("error")) {
                throw new IOException(
                        lines.lines().collect(Collectors.joining("\n")).strip());
            }
            String[] words = text.split(" ", -1);
            Space space = new Space(Long.parseLong(words[1]), Long.parseLong(words[2]));
            if (!words[0].equals("copied")) {
                return new Line(words[0], space);
            }
            progress.accept(space);
        }
        throw new IOException("the agent's helper for data sets was killed");
    }

    /** Ends the call that is under way. It leaves the streams to the thread that uses them. */
    void kill() {
        process.toHandle().destroyForcibly();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
