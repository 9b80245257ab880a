package io.surestate.cli.doctor;

import com.google.protobuf.Message;
import io.surestate.api.Names;
import io.surestate.api.Redaction;
import io.surestate.api.v1.ServerDiagnostics;
import io.surestate.client.SurestateException;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Collects a support bundle: a zip file of texts, from each of which credentials are removed. Not thread-safe. */
final class Bundle {
    private static final int JOURNAL_BYTES_MAX = 8 << 20;
    private static final List<String> JOURNAL = List.of(
            "timeout",
            "10",
            "journalctl",
            "--no-pager",
            "-q",
            "-n",
            "10000",
            "-u",
            "surestated",
            "-u",
            "surestate-agent",
            "-u",
            "surestate-keeper");

    private final Map<String, String> files = new TreeMap<>();

    void add(String name, String text) {
        files.put(name, Redaction.of(text));
    }

    /** Jobs are left out: their commands and variables may hold secrets of any form. */
    void addCluster(Session session, Observations seen) {
        add("status.txt", seen.status().toString());
        add("servers.txt", lines(seen.servers()) + "\n" + lines(seen.diagnostics()));
        add(
                "nodes.txt",
                lines(seen.nodes().stream()
                        .map(node -> node.toBuilder().clearSpec().build())
                        .toList()));
        for (ServerDiagnostics known : seen.diagnostics()) {
            String directory = "servers/" + plain(known.getServerId()) + "/";
            try {
                Observations.diagnostics(session, known.getServerId())
                        .forEach(server -> server.getFilesList()
                                .forEach(file -> add(directory + plain(file.getName()), file.getText())));
            } catch (SurestateException failed) {
                add(directory + "error.txt", String.valueOf(failed.getMessage()));
            }
        }
    }

    private static String lines(List<? extends Message> messages) {
        return messages.stream().map(Message::toString).collect(Collectors.joining("\n"));
    }

    /** A server chooses these names, and must not make an entry leave its directory. */
    private static String plain(String name) {
        return name.replaceAll("[^\\w.-]|^\\.", "_");
    }

    /** What systemd has of this host's services, which includes those that are down. */
    void addJournal() {
        try {
            Process journal =
                    new ProcessBuilder(JOURNAL).redirectErrorStream(true).start();
            try (InputStream lines = journal.getInputStream()) {
                add("journal.txt", journal(new String(lines.readNBytes(JOURNAL_BYTES_MAX), StandardCharsets.UTF_8)));
            } finally {
                journal.destroy();
            }
        } catch (IOException unavailable) {
            add("journal.txt", unavailable.toString());
        }
    }

    /** {@code journalctl -q} prints nothing both for units without entries and for a user who may not read them. */
    static String journal(String printed) {
        return printed.isBlank()
                ? "journalctl showed no entries of Surestate's services: either systemd has not run them on this host,"
                        + " or this user may not read the journal. Run ssctl doctor --bundle as root on their host.\n"
                : printed;
    }

    /** The file is readable only by its owner, and appears only when it is whole. */
    void write(Path file) throws IOException {
        Path partial = Files.createTempFile(file.toAbsolutePath().resolveSibling("."), ".bundle", ".partial");
        try {
            try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(partial))) {
                for (Map.Entry<String, String> entry : files.entrySet()) {
                    zip.putNextEntry(new ZipEntry(entry.getKey()));
                    zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
                }
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** A command calls this first, since only the caller's own process can write the file and read the journal. */
    static void requireWritable(Caller caller, Path file) {
        caller.requireOwnProcess();
        Path directory = file.toAbsolutePath().resolveSibling(".");
        if (file.toString().equals("-")
                || Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                || !Files.isDirectory(directory)
                || !Files.isWritable(directory)) {
            throw CliException.usage(Names.message("--bundle", file.toString(), "a new file in a writable directory"));
        }
    }
}
