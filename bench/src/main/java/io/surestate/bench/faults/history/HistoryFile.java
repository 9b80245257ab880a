package io.surestate.bench.faults.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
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
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final Writer out;

    public HistoryFile(Path file) throws IOException {
        out = Files.newBufferedWriter(file);
    }

    public static History read(Path file) throws IOException {
        List<Event> events = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            int number = 1;
            for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
                if (!line.isBlank()) {
                    events.add(event(number, line));
                }
            }
        } catch (CharacterCodingException binary) {
            throw new IOException("not UTF-8 text (expected: the history.jsonl of a campaign)", binary);
        }
        return new History(events);
    }

    private static Event event(int number, String line) throws IOException {
        try {
            Event event = JSON.readValue(line, Event.class);
            if (event == null) {
                throw new IOException("line " + number + " is no event: null");
            }
            return event;
        } catch (JsonProcessingException malformed) {
            throw new IOException("line " + number + " is no event: " + malformed.getOriginalMessage(), malformed);
        }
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
