package io.surestate.command.connect;

import io.surestate.api.Tokens;
import io.surestate.api.limits.FileLimits;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.manifest.config.ConfigException;
import io.surestate.manifest.config.ConfigFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Finds the user's settings, and reads the configuration file once. Not thread-safe. */
final class UserFiles {
    static final String VARIABLE = "SSCTL_CONFIG";
    private static final String BELOW_HOME = ".config/surestate";

    private final Map<String, String> environment;
    private final Path accountHome;
    private final Caller caller;
    private Optional<Path> home = Optional.empty();
    private Optional<UserConfig> config = Optional.empty();

    UserFiles(Map<String, String> environment, Path accountHome, Caller caller) {
        this.environment = environment;
        this.accountHome = accountHome;
        this.caller = caller;
    }

    UserFiles(CliContext context) {
        this(context.environment(), context.home(), context.caller());
    }

    /** Returns the settings of this file alone, without any variable. */
    UserFiles only(Path file) {
        return new UserFiles(Map.of(VARIABLE, file.toString()), home(), caller);
    }

    /** Returns the variable's value, or an empty string if it is not set. */
    String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /** Returns {@code HOME}, unless only the account's home directory has settings. */
    Path home() {
        if (home.isEmpty()) {
            Path named = Path.of(variable("HOME"));
            boolean usable = named.isAbsolute()
                    && (named.equals(accountHome) || hasSettings(named) || !hasSettings(accountHome));
            home = Optional.of(usable ? named : accountHome);
        }
        return home.orElseThrow();
    }

    private boolean hasSettings(Path candidate) {
        return caller.status(candidate.resolve(BELOW_HOME)).isPresent();
    }

    /** Returns the user's own directory of settings, even if a shared file is named. */
    Path directory() {
        String base = variable("XDG_CONFIG_HOME");
        return base.isEmpty() ? home().resolve(BELOW_HOME) : Path.of(base, "surestate");
    }

    Path file() {
        return isNamed() ? Path.of(variable(VARIABLE)) : directory().resolve("config.yaml");
    }

    Caller caller() {
        return caller;
    }

    boolean isNamed() {
        return !variable(VARIABLE).isEmpty();
    }

    /** Only the default file may be missing. */
    UserConfig config() {
        if (config.isEmpty()) {
            Path file = file();
            config = Optional.of(isNamed() || caller.status(file).isPresent() ? read(file) : UserConfig.EMPTY);
        }
        return config.orElseThrow();
    }

    private UserConfig read(Path file) {
        try {
            return ConfigFile.load(
                    file, () -> caller.read(file, FileLimits.MANIFEST_BYTES_MAX + 1), UserConfig.class, any -> {});
        } catch (ConfigException malformed) {
            // The message quotes the file, which may hold a token or a JWT in the wrong place.
            throw new ConfigException(String.valueOf(malformed.getMessage())
                    .replaceAll("\\b(" + Tokens.PREFIX + "|eyJ)[\\w.-]+", "$1..."));
        }
    }
}
