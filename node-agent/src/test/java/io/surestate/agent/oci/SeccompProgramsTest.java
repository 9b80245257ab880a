package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the numbers of the calls that a confined rank may not make to the names in the profile of a task's container. */
class SeccompProgramsTest {
    private static final Pattern NUMBER =
            Pattern.compile("#define __NR_(\\w+)\\s+(?:\\(__X32_SYSCALL_BIT \\+ )?(\\d+)");

    /** @param absent a call that the header defines only for other architectures */
    @ParameterizedTest
    @CsvSource({
        "X86_64, x86_64-linux-gnu/asm/unistd_64.h x86_64-linux-gnu/asm/unistd_x32.h, ''",
        "X86, x86_64-linux-gnu/asm/unistd_32.h, ''",
        "ARM64, asm-generic/unistd.h, clock_settime64"
    })
    void bothDenyTheSameCalls(String architecture, String headers, String absent) throws IOException {
        Set<String> names = new HashSet<>();
        SeccompProfile.standard().at("/syscalls/0/names").forEach(name -> names.add(name.asText()));
        names.remove(absent);
        Set<String> expected = new TreeSet<>();
        for (Path header : Stream.of(headers.split(" ", -1))
                .map(Path.of("/usr/include")::resolve)
                .toList()) {
            assumeTrue(Files.exists(header), header + " is missing: install linux-libc-dev");
            NUMBER.matcher(Files.readString(header))
                    .results()
                    .filter(call -> names.contains(call.group(1)))
                    .forEach(call -> expected.add(call.group(2)));
        }

        SeccompPrograms.Calls calls = switch (architecture) {
            case "X86_64" -> SeccompPrograms.X86_64;
            case "X86" -> SeccompPrograms.X86;
            default -> SeccompPrograms.ARM64;
        };

        assertThat(calls.denied().stream().map(String::valueOf)).containsExactlyInAnyOrderElementsOf(expected);
    }
}
