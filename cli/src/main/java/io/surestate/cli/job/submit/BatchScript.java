package io.surestate.cli.job.submit;

import io.surestate.api.v1.Job;
import io.surestate.command.CliException;
import io.surestate.command.input.GeneratedName;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.CallerLimits;
import io.surestate.command.script.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** Turns a script with {@code #SURESTATE} directives, or with none, into a job in which every task runs it. */
final class BatchScript {
    /**
     * Arguments: the file's name, its text, its original path or nothing, the number of the interpreter's words, those
     * words, and the script's. Runs the original if the node has it unchanged, else a copy in the task's own directory.
     */
    private static final String RUN =
            "d=${SURESTATE_HOSTFILE%/*/*} && f=${d:-.}/.surestate-$1 && printf %s \"$2\" >\"$f\""
                    + " && if [ -f \"$3\" ] && cmp -s \"$3\" \"$f\" 2>/dev/null; then f=$3; fi && n=$4 && shift 4"
                    + " && if [ $n = 2 ]; then i=$1 && a=$2 && shift 2 && exec \"$i\" \"$a\" \"$f\" \"$@\"; fi"
                    + " && i=$1 && shift && exec \"$i\" \"$f\" \"$@\"";
    /** A shell reads its script as it goes, so it gets the original, which may be edited, only if it asks where that is. */
    private static final Pattern NEEDS_LOCATION = Pattern.compile("\\A(?!.*sh\\b)|BASH_SOURCE|\\$\\{?0");

    private BatchScript() {}

    /** The options allowed in directives. */
    @Command
    private static final class Lines {
        @Mixin
        private final JobOptions options = new JobOptions();
    }

    /**
     * Builds the job.
     *
     * @param arguments of the script
     * @throws CliException naming file and line
     */
    static Submission read(
            Script script,
            List<String> arguments,
            JobOptions commandLine,
            Submitter submitter,
            RandomGenerator random) {
        List<String> words = new ArrayList<>();
        for (Script.Directive directive : script.directives(Script.SURESTATE, submitter.warnings())) {
            parse(directive.where(), directive.words());
            words.addAll(directive.words());
        }
        JobOptions directives = parse(script.source(), words);
        String file = script.fileName().contains(" ") ? "script" : script.fileName();
        String original = NEEDS_LOCATION.matcher(script.text()).find() ? submitter.absolute(script.source()) : "";
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", RUN, "sh", file, script.text(), original));
        command.add(Integer.toString(script.interpreter().size()));
        command.addAll(script.interpreter());
        command.addAll(arguments);
        Job.Builder job = JobOptions.newJob(GeneratedName.of(file, random), command);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .setSubmitDir(submitter.directory().toString());
        directives.applyTo(job, submitter);
        commandLine.applyTo(job, submitter);
        CallerLimits.passGroup(submitter, job.getSpecBuilder().getGroupsBuilder(0));
        return new Submission(job.build());
    }

    private static JobOptions parse(String where, List<String> words) {
        Lines lines = new Lines();
        try {
            new CommandLine(lines).parseArgs(words.toArray(String[]::new));
            return lines.options;
        } catch (ParameterException mistake) {
            throw CliException.usage(where + ": " + mistake.getMessage()
                    + " (expected: options of ssctl job run that describe the job)");
        }
    }
}
