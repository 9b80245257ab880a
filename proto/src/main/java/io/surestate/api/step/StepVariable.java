package io.surestate.api.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.api.AgentFeatures;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Gives the ranks of an owned step the same {@code SURESTATE_STEP} under every release. Nodes set that variable to the step's id, and the
 * plan overrides it with an encoded variable. The {@code surestate-step} of 0.2.0 to 0.4.0 decodes none, so it is patched to decode this one.
 */
public final class StepVariable {
    public static final String ENCODED_NAME = encodedName("SURESTATE_STEP");

    private static final Pattern OWNED_LAUNCH = Pattern.compile(
            StepProtocol.STEP_PROGRAM + " (attach|terminal) \\S+\\." + StepProtocol.OWNED_INDEX_PREFIX + "\\d+\\.\\d+");
    private static final int LAUNCH_WORDS = 3;

    private static final String RELEASED = "SURESTATE_STEP => $id, SLURM_TASK_PID => $$);";
    private static final String PATCHED =
            "SLURM_TASK_PID => $$); $ENV{SURESTATE_STEP} = delete($ENV{" + ENCODED_NAME + "}) // $id;";

    /** This runs a program with one text replaced. It aliases $0, because an assignment would overwrite /proc/self/environ. */
    private static final String LOADER = """
            my ($old, $new, $name) = splice @ARGV, 0, 3;
            my ($path) = grep { -f } map { "$_/$name" } split /:/, $ENV{PATH};
            my $text = do { local $/; open my $file, '<', $path or die "$name: $!\\n"; <$file> };
            $text =~ s/\\Q$old/$new/ or exec $path, @ARGV;
            *0 = \\$path;
            eval "#line 1 $name\\n$text; 1" or die $@;
            """;

    private StepVariable() {}

    /** Returns the name under which a job or a plan carries a variable that it cannot name itself. */
    public static String encodedName(String name) {
        return StepProtocol.ENCODED_VARIABLE_PREFIX + HexFormat.of().formatHex(name.getBytes(UTF_8));
    }

    /** Returns the patched source of {@code surestate-step}, or the same text if it needs no patch. */
    public static String patch(String source) {
        return source.replace(RELEASED, PATCHED);
    }

    /** Returns the Exec to send to an agent of this version. The patch is applied in memory, by the job's account. */
    public static ExecStart forAgent(ExecStart start, String agentVersion) {
        List<String> words = start.getCommandList();
        if (AgentFeatures.decodesStepVariables(agentVersion)
                || words.size() < LAUNCH_WORDS
                || !OWNED_LAUNCH
                        .matcher(String.join(" ", words.subList(0, LAUNCH_WORDS)))
                        .matches()) {
            return start;
        }
        return start.toBuilder()
                .clearCommand()
                .addAllCommand(List.of("perl", "-e", LOADER, RELEASED, PATCHED))
                .addAllCommand(words)
                .build();
    }
}
