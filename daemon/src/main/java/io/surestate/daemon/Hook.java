package io.surestate.daemon;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An operator's program, named in the configuration file of this host. It gets a JSON object on standard input and a few variables,
 * and passes by exiting with 0. It may answer with a JSON object or with plain text.
 *
 * <p>A run has a time limit, after which its process group is killed, as are the processes that it leaves in that group. Only the end
 * of its output is kept. A supervisor process sees to both, so they hold after this process has died. Immutable; calls block.
 *
 * @param program an absolute path
 * @param timeLimit of one run
 */
public record Hook(Path program, Duration timeLimit) {
    /** Of the input; the kernel takes no variable of 128 KiB. */
    public static final int INPUT_BYTES_MAX = 100 << 10;

    /** Kept of standard output, and of standard error. */
    public static final int OUTPUT_BYTES_MAX = 256 << 10;

    /** Of {@link Result#failure()}. */
    public static final int FAILURE_CHARS_MAX = 400;

    /** For a call that may overlap with any other. */
    public static final Path NO_LOCK = Path.of("");

    /** What the supervisor may take beyond waiting for the lock and running the hook. */
    private static final Duration SUPERVISION = Duration.ofSeconds(30);

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Of ECMA-48: a control sequence, a terminated operating system command, or a short escape sequence. */
    private static final Pattern ESCAPE_SEQUENCE =
            Pattern.compile("(?:\\e\\[|\\x9b)[0-?]*+[ -/]*+[@-~]|\\e\\][^\\a\\e]*+(?:\\a|\\e\\\\)|\\e[ -/]*+[0-~]");

    private static final String SUPERVISOR = supervisor();

    private static final String NO_RESULT = "no result, since its supervisor was killed or the machine went down";

    public Hook {
        if (!program.isAbsolute()) {
            throw new IllegalArgumentException("program: " + program + " (expected: an absolute path)");
        }
    }

    /**
     * One call of a hook.
     *
     * @param event what it is called for, such as {@code prolog}
     * @param idempotencyKey the same if a call is repeated, as after a crash
     * @param lock an existing file or directory; runs with the same one never overlap, even if another process started them
     * @param input further members of the JSON object
     * @param environment further variables
     */
    public record Call(
            String event, String idempotencyKey, Path lock, Map<String, ?> input, Map<String, String> environment) {}

    /** What ended a run. */
    public enum End {
        /** The hook's exit, its time limit, or a signal to it alone. */
        ORDINARY,
        /** SIGTERM to both the hook and its supervisor, as in a shutdown. Only a run with a record can tell. */
        SHUTDOWN,
        /** The supervisor did not see the end. */
        UNKNOWN
    }

    /**
     * How a run ended.
     *
     * @param failure one line with the exit status and the end of the output, or the answer's {@code message}; empty = it passed
     * @param answer its standard output if that is a JSON object, else an empty one; a run with a record may also answer in one line
     */
    public record Result(String failure, End end, JsonNode answer) {
        /** Of a hook that could not be run. */
        public static Result notRun(String reason) {
            return of(line("cannot be run", reason));
        }

        /** With this failure, or passed if that is empty, and without an answer. */
        public static Result of(String failure) {
            return new Result(failure, End.ORDINARY, JSON.createObjectNode());
        }

        public boolean passed() {
            return failure.isEmpty();
        }
    }

    /** Runs the hook and waits for its end. */
    public Result run(Call call) {
        return run(call, List.of());
    }

    /**
     * Runs the hook as {@link #run(Call)} does, and has its supervisor keep the result in a file in the directory of the lock, where
     * {@link #recorded} finds it. If the supervisor is killed, so is the hook's process group, and the lock is held until that is gone.
     */
    public Result run(Call call, Path record) {
        Result result = run(call, List.of(record.toString()));
        return result.end() == End.UNKNOWN ? recorded(call.idempotencyKey(), call.lock(), record) : result;
    }

    private Result run(Call call, List<String> record) {
        ObjectNode input =
                JSON.createObjectNode().put("event", call.event()).put("idempotencyKey", call.idempotencyKey());
        call.input().forEach((name, value) -> input.set(name, JSON.valueToTree(value)));
        String text;
        try {
            text = JSON.writeValueAsString(input) + "\n";
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
        if (text.length() > INPUT_BYTES_MAX) {
            return Result.notRun("input: " + text.length() + " bytes (expected: at most " + INPUT_BYTES_MAX + ")");
        }
        Map<String, String> environment = new HashMap<>();
        call.environment().forEach((name, value) -> environment.put(name, value.replace('\0', ' ')));
        environment.put("SURESTATE_HOOK", call.event());
        environment.put("SURESTATE_IDEMPOTENCY_KEY", call.idempotencyKey());
        environment.put("HOOK_INPUT", text);
        return supervise(
                call.lock(),
                Stream.concat(Stream.of(program.toString()), record.stream()).toList(),
                environment,
                !record.isEmpty());
    }

    /** Waits until no run holds the lock, and returns the result that the run with this key has left, also under an earlier process. */
    public Result recorded(String idempotencyKey, Path lock, Path record) {
        Result waited = supervise(lock, List.of("true"), Map.of(), false);
        if (!waited.passed()) {
            return waited;
        }
        try {
            String[] parts =
                    Files.readString(record, StandardCharsets.ISO_8859_1).split("\n", 2);
            if (parts.length == 2 && parts[0].equals(parts[1].chars().sum() + " " + idempotencyKey)) {
                return result(new String(parts[1].getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8), true);
            }
            return unknown("no result, since " + record + " is damaged");
        } catch (NoSuchFileException absent) {
            return unknown(NO_RESULT);
        } catch (IOException e) {
            return unknown(line("no result", e.toString()));
        }
    }

    private static Result unknown(String failure) {
        return new Result(failure, End.UNKNOWN, JSON.createObjectNode());
    }

    private Result supervise(
            Path lock, List<String> programAndRecord, Map<String, String> environment, boolean recorded) {
        List<String> arguments = new ArrayList<>(List.of(
                "-e",
                SUPERVISOR,
                Double.toString(timeLimit.toMillis() / 1e3),
                Integer.toString(OUTPUT_BYTES_MAX),
                lock.toString()));
        arguments.addAll(programAndRecord);
        Duration limit = timeLimit.multipliedBy(2).plus(SUPERVISION);
        Program.Bounds bounds =
                new Program.Bounds(Program.Bounds.ofSystem(limit).searchPath(), limit, 3 * OUTPUT_BYTES_MAX);
        return switch (new Program("perl", bounds, environment).run(arguments)) {
            case Program.Output output -> result(output.text(), recorded);
            case Program.Failed failed when failed.timedOut() -> unknown("no result, since its supervisor was killed");
            case Program.Failed failed -> Result.notRun(failed.reason().replace(SUPERVISOR, program.toString()));
            case Program.Missing _ ->
                Result.notRun("perl: no such program (expected: one in " + bounds.searchPath() + ")");
        };
    }

    private Result result(String printed, boolean recorded) {
        String[] parts = printed.split("\0", -1);
        if (parts.length != 3) {
            return unknown("no result from its supervisor");
        }
        String end = parts[0];
        String output = parts[2];
        JsonNode answer = recorded ? answerAmongLines(output) : answer(output);
        if (end.equals("exit 0")) {
            return new Result("", End.ORDINARY, answer);
        }
        String how = switch (end) {
            case "timeout" -> "timed out after " + DurationText.of(timeLimit);
            case "busy" -> "an earlier run has not ended";
            case "shutdown" -> "killed by a shutdown";
            case "running" -> NO_RESULT;
            default -> end.replace("exit", "exit code").replace("signal", "killed by signal");
        };
        String said =
                answer.path("message").isTextual() ? answer.path("message").asText() : output + "\n" + parts[1];
        End kind = switch (end) {
            case "shutdown" -> End.SHUTDOWN;
            case "running" -> End.UNKNOWN;
            default -> End.ORDINARY;
        };
        return new Result(line(how, said), kind, answer);
    }

    /** A hook that installs packages cannot keep its output free of other text, so its last line on rebooting counts too. */
    private static JsonNode answerAmongLines(String output) {
        return output.lines()
                .filter(line -> line.startsWith("{"))
                .map(Hook::answer)
                .filter(answer -> answer.has("rebooting"))
                .reduce(answer(output), (earlier, later) -> later);
    }

    private static JsonNode answer(String output) {
        try {
            return JSON.readTree(output) instanceof ObjectNode object ? object : JSON.createObjectNode();
        } catch (JsonProcessingException plainText) {
            return JSON.createObjectNode();
        }
    }

    /** Keeps the end, where scripts say why they gave up. The line reaches terminals, so it has no control characters. */
    private static String line(String how, String said) {
        String plain = said.lines()
                .map(part -> ESCAPE_SEQUENCE
                        .matcher(part)
                        .replaceAll("")
                        .replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]", " ")
                        .strip())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        int room = FAILURE_CHARS_MAX - how.length() - ": ...".length();
        if (plain.length() > room) {
            int from = plain.length() - room;
            plain = "..." + plain.substring(Character.isLowSurrogate(plain.charAt(from)) ? from + 1 : from);
        }
        return plain.isEmpty() ? how : how + ": " + plain;
    }

    private static String supervisor() {
        try (InputStream script = Objects.requireNonNull(Hook.class.getResourceAsStream("hook.pl"))) {
            return new String(script.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
