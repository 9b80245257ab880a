package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The examples of docs/use/distributed.md. */
public final class Manual {
    private Manual() {}

    /** The command line that runs the job with this name. */
    public static String command(String job) throws IOException {
        return find("(?m)^\\$ (ssctl job run --name " + job + " .*)$");
    }

    /** The code block whose first line names this file. */
    public static String file(String name) throws IOException {
        return find("(?s)```\\w+\n((?:#|//) " + Pattern.quote(name) + "\n.*?)```");
    }

    private static String find(String pattern) throws IOException {
        Matcher matcher =
                Pattern.compile(pattern).matcher(Files.readString(Repository.file("docs/use/distributed.md")));
        assertThat(matcher.find()).as("the manual contains " + pattern).isTrue();
        return matcher.group(1);
    }
}
