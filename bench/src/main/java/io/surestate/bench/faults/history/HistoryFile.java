package io.surestate.bench.faults.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A history as JSON, one event to a line. Thread-safe. */
public final class HistoryFile implements Consumer<Event>, AutoCloseable {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .registerSubtypes(Event.class.getPermittedSubclasses())
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .build();

    private final Writer out;

    public HistoryFile(Path file) throws IOException {
        out = Files.newBufferedWriter(file);
    }

    public static History read(Path file) throws IOException {
        List<Event> events = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                events.add(JSON.readValue(line, Event.class));
            }
        } catch (JsonProcessingException malformed) {
            throw new IOException(
                    "line " + (events.size() + 1) + " is no event: " + malformed.getOriginalMessage(), malformed);
        }
        return new History(events);
    }

    @Override
    public synchronized void accept(Event event) {
        try {
            out.write(JSON.writeValueAsString(event) + "\n");
            out.flush();
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }
}
