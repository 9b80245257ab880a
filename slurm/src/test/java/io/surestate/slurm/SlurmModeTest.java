package io.surestate.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CaseFormat;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlurmModeTest {
    @Test
    void theManualHasARowForEachDecision() throws IOException {
        Set<String> decisions = new TreeSet<>();
        Stream.of(SlurmMode.class.getDeclaredMethods())
                .filter(method -> method.getReturnType() == boolean.class)
                .map(Method::getName)
                .forEach(decisions::add);
        Pattern.compile("(?m)^sub (\\w+)")
                .matcher(Files.readString(
                        Path.of("../node-agent/src/main/resources/io/surestate/agent/step/Step/SlurmMode.pm")))
                .results()
                .forEach(function ->
                        decisions.add(CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, function.group(1))));

        assertThat(Files.readAllLines(Path.of("../docs/use/slurm-differences.md")).stream()
                        .dropWhile(line -> !line.equals("| Subject | Default | Strict |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("|")))
                .as("the rows for %s", decisions)
                .isNotEmpty()
                .hasSameSizeAs(decisions);
    }
}
