package io.surestate.agent.batch;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names the directory of a version of the step runtime. Pure. */
public final class RuntimePath {
    public static final String PREFIX = "runtime-";

    private RuntimePath() {}

    /** Returns a task's PATH with this version. A job that another has submitted inherits directories of that one's version. */
    public static String addToPath(String path, Path version) {
        String scripts = String.valueOf(version.getParent());
        String inherited = "(?<![^:])(?:" + Pattern.quote(scripts) + "|[^:]*/lib/" + PREFIX
                + "[-0-9a-f]{36})(?=(?:/slurm)?(?::|$))";
        return path.replaceAll(inherited, Matcher.quoteReplacement(version.toString())) + ":" + version + ":" + scripts;
    }
}
