package io.surestate.slurm.batch;

import io.surestate.api.StepProtocol;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.command.script.Gres;
import io.surestate.command.script.Script;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Defines the options of sbatch and srun, and their precedence. */
public final class SbatchOptions {
    private static final String SHARED = """
    nodes|N= ntasks|n= ntasks-per-node|tasks-per-node= ntasks-per-gpu= cpus-per-task|c= cpus-per-gpu= mincpus=
    mem= mem-per-cpu= mem-per-gpu= gres= gpus|G= gpus-per-node= gpus-per-task= gpu-bind= licenses|L= exclusive?
    constraint|cons|C= nodelist|w= exclude|x= time|t= begin|b= deadline= time-min= dependency|d= hold|H nice? priority=
    job-name|J= comment= chdir|workdir|D= output|o= error|e= open-mode= export= signal= test-only quiet|Q verbose|v*
    input|i= propagate? nodefile|F= tres-per-task= stop-grace= stall-timeout= stall-pattern= type= image-pull-secret= segment=
    ports= resv-ports? mail-type= mail-user= distribution|m= overcommit|O use-min-nodes
    """ + ContainerOptions.DECLARATIONS;
    private static final String ABBREVIATIONS =
            "sta[ll-timeout] sp[read-job] po[wer] container-e[nv] container-r[emap-root] no-c[ontainer-mount-home] ";

    public static final OptionSyntax SBATCH = new OptionSyntax(
                    SHARED + UnsupportedOptions.IGNORED_BY_SBATCH
                            + "array|a= kill-on-invalid-dep= attempts= saves-state? requeue no-requeue wrap= parsable wait|W wait-all-nodes= ignore-pbs",
                    UnsupportedOptions.REFUSED_BY_SBATCH)
            .keeping(ABBREVIATIONS + "st[epmgr]");
    public static final OptionSyntax SALLOC = new OptionSyntax(
                    SHARED + UnsupportedOptions.IGNORED_BY_SBATCH
                            + "kill-on-invalid-dep= no-shell bell no-bell wait-all-nodes= immediate|I? kill-command|K?",
                    UnsupportedOptions.REFUSED_BY_SBATCH)
            .keeping(ABBREVIATIONS + "be[gin] im[age-pull-secret] k[ill-on-invalid-dep]");
    public static final OptionSyntax SRUN = new OptionSyntax(
                    SHARED + UnsupportedOptions.IGNORED_BY_SRUN
                            + "label|l unbuffered|u kill-on-bad-exit|K? wait|W= overlap exact whole jobid= relative|r= mpi= pty preserve-env|E het-group|pack-group= immediate|I? task-prolog= task-epilog= multi-prog disable-status|X quit-on-interrupt surestate-components surestate-joined surestate-relay surestate-own-job surestate-as-tasks",
                    UnsupportedOptions.REFUSED_BY_SRUN)
            .keeping(ABBREVIATIONS + "qu[iet] pa[rtition] di[stribution] im[mediate] st[op-grace] ");

    private static final Pattern PER_TASK = Pattern.compile("cpu[:=]([0-9]+)|gres[:/]gpu(:[\\w.+-]+)??[:=]([0-9]+)");
    private static final List<String> GPU_OPTIONS = List.of("gpus", "gpus-per-node", "gpus-per-task");

    private SbatchOptions() {}

    /** The command line wins over {@code SBATCH_*} variables, and these over the script. */
    public static SlurmOptions merge(Script script, SlurmOptions commandLine, Submitter submitter) {
        List<SlurmOptions> inScript = new ArrayList<>(List.of(new SlurmOptions()));
        for (Script.Directive directive : script.directives(Script.SBATCH, submitter.warnings())) {
            SlurmOptions line = SBATCH.parse(directive);
            if (directive.words().equals(List.of("hetjob")) || directive.words().equals(List.of("packjob"))) {
                inScript.add(new SlurmOptions());
            } else if (line.operands().isEmpty()) {
                inScript.get(inScript.size() - 1).putAll(line);
            } else {
                throw Values.bad(directive.where(), line.operands().get(0), "an option, or # before a comment");
            }
        }
        return mergeComponents(inScript, "SBATCH_", SBATCH, commandLine, submitter);
    }

    /** The command line wins over {@code SALLOC_*} variables. */
    public static SlurmOptions mergeForSalloc(SlurmOptions commandLine, Submitter submitter) {
        SlurmOptions options = mergeComponents(List.of(), "SALLOC_", SALLOC, commandLine, submitter);
        Stream.of("input", "output", "error", "array").forEach(name -> options.refuse(name, "none with salloc"));
        Stream.of("container-image", "container-name")
                .forEach(name -> options.refuse(name, "none with salloc; use srun --pty"));
        return options;
    }

    private static SlurmOptions mergeComponents(
            List<SlurmOptions> inScript,
            String prefix,
            OptionSyntax syntax,
            SlurmOptions commandLine,
            Submitter submitter) {
        List<SlurmOptions> given = commandLine.components();
        List<SlurmOptions> merged = IntStream.range(0, Math.max(inScript.size(), given.size()))
                .mapToObj(at -> mergeOne(
                        at < inScript.size() ? inScript.get(at) : new SlurmOptions(),
                        InputVariables.ofJob(prefix, syntax, submitter.environment()),
                        at < given.size() ? given.get(at) : new SlurmOptions(),
                        submitter))
                .toList();
        merged.stream().skip(1).forEach(merged.get(0)::addComponent);
        if (merged.size() > 1) {
            merged.forEach(component ->
                    component.refuse(ContainerOptions.IMAGE, "none with several components; give it to srun"));
        }
        Components.shareInJob(merged.get(0), submitter);
        return merged.get(0);
    }

    private static SlurmOptions mergeOne(
            SlurmOptions all, SlurmOptions variables, SlurmOptions commandLine, Submitter submitter) {
        Stream.of(all, variables, commandLine)
                .flatMap(source -> source.conflicts().stream())
                .distinct()
                .forEach(submitter::warn);
        override(all, variables);
        override(all, commandLine);
        respell(all, submitter);
        checkValues(all, submitter);
        UnsupportedOptions.check(
                all, UnsupportedOptions.IGNORED_BY_SBATCH, UnsupportedOptions.REFUSED_BY_SBATCH, submitter);
        return all;
    }

    public static String variable(String prefix, String option) {
        return prefix + option.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** GPUs that are requested in one form replace those that were requested in another. */
    private static void override(SlurmOptions all, SlurmOptions later) {
        if (GPU_OPTIONS.stream().anyMatch(later::has)
                || later.get("gres", Gres::parse).orElse(List.of()).stream().anyMatch(Gres::isGpu)) {
            GPU_OPTIONS.forEach(all::remove);
            all.put(
                    "gres",
                    all.list("gres").stream()
                            .filter(item -> !item.matches("(gres[:/])?gpu([:=].*)?"))
                            .collect(Collectors.joining(",")));
        }
        all.putAll(later);
    }

    /** Adds what variables say to the command line of srun, and checks the result. */
    public static void completeForSrun(SlurmOptions options, Submitter submitter) {
        Map<String, String> environment = submitter.environment();
        // The srun that has submitted this job has read the variables.
        if (!environment.containsKey(StepProtocol.SRUN_JOB_VARIABLE)) {
            boolean newJob = !environment.containsKey("SURESTATE_JOB_UID")
                    && !environment.containsKey("SURESTATE_HOSTFILE")
                    && !options.has("jobid");
            if (newJob && environment.containsKey("SLURM_JOB_ID")) {
                submitter.warn(
                        "SLURM_JOB_ID and the variables that describe that job are ignored; to enter a job, use --jobid");
            }
            InputVariables.addToSrun(options, environment, newJob && !environment.containsKey("SLURM_JOB_ID"));
        }
        for (SlurmOptions component : options.components()) {
            component.conflicts().forEach(submitter::warn);
            ContainerOptions.addDefaults(component, submitter.environment());
            respell(component, submitter);
            checkValues(component, submitter);
            UnsupportedOptions.check(
                    component, UnsupportedOptions.IGNORED_BY_SRUN, UnsupportedOptions.REFUSED_BY_SRUN, submitter);
        }
        Components.shareInStep(options, submitter);
    }

    private static void checkValues(SlurmOptions options, Submitter submitter) {
        OptionValues.check(options.readingFilesOf(submitter.caller()));

        PropagatedLimits.checkUmask(options, submitter);
    }

    /** Replaces the options that are other spellings of supported ones. */
    private static void respell(SlurmOptions options, Submitter submitter) {
        for (String stream : List.of("input", "output", "error")) {
            options.get(stream).map(FileNames::withoutEscapes).ifPresent(name -> options.put(stream, name));
        }
        options.get("nodes")
                .filter(range -> range.matches("-[0-9]+[kK]?"))
                .ifPresent(range -> options.put("nodes", 1 + range));
        Distribution.addDefaults(options, submitter);
        options.get("nodefile").ifPresent(file -> options.put("nodelist", file.contains("/") ? file : "./" + file));
        for (String item : options.list("tres-per-task")) {
            Matcher amount = PER_TASK.matcher(item);
            if (!amount.matches()) {
                options.refuse("tres-per-task", "cpu=N, gres/gpu[:TYPE]=N or both");
            } else if (amount.group(1) != null) {
                options.put("cpus-per-task", amount.group(1));
            } else {
                options.put(
                        "gpus-per-task",
                        (amount.group(2) == null ? "" : amount.group(2).substring(1) + ":") + amount.group(3));
            }
        }
    }

    /** Returns whether the value of {@code --open-mode} means append. As in Slurm, it may be shortened. */
    public static boolean appends(String option, String mode) {
        if (mode.isEmpty() || !("append".startsWith(mode) || "truncate".startsWith(mode))) {
            throw Values.bad(option, mode, "append or truncate");
        }
        return mode.startsWith("a");
    }
}
