package io.surestate.server.transport.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The console's files, read from the class path on first use. Thread-safe. */
final class Assets {
    private static final Pattern NAME = Pattern.compile("[a-z-]{1,64}\\.(html|css|js|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    private final Map<String, Asset> cache = new ConcurrentHashMap<>();

    record Asset(String contentType, ByteBuffer content) {}

    Optional<Asset> find(String name) {
        return NAME.matcher(name).matches()
                ? Optional.ofNullable(cache.computeIfAbsent(name, Assets::load))
                : Optional.empty();
    }

    private static @Nullable Asset load(String name) {
        String type = TYPES.get(name.substring(name.indexOf('.') + 1)) + "; charset=utf-8";
        try (InputStream in = Assets.class.getResourceAsStream(resource(name))) {
            return in == null ? null : new Asset(type, ByteBuffer.wrap(in.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String resource(String name) throws IOException {
        return switch (name) {
            case "uplot.js" -> uplotDirectory() + "uPlot.esm.js";
            case "uplot.css" -> uplotDirectory() + "uPlot.min.css";
            default -> name;
        };
    }

    private static String uplotDirectory() throws IOException {
        try (InputStream in =
                Assets.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
            Properties pom = new Properties();
            pom.load(Objects.requireNonNull(in, "the uPlot webjar is not on the class path"));
            return "/META-INF/resources/webjars/uplot/" + pom.getProperty("version") + "/dist/";
        }
    }
}
