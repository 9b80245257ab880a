package io.surestate.slurm.batch;

import io.surestate.api.limits.JobLimits;
import io.surestate.command.input.ContainerValues;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.SlurmMode;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds the options of Slurm's pyxis, as the container of a step takes them. Methods throw a usage error for a bad value. */
public record ContainerOptions(SlurmOptions options, Submitter submitter) {
    /** Only srun sets this option, for the step of a job that it has submitted itself. */
    public static final String OWN_JOB = "surestate-own-job";

    /** Only srun sets this option too. With it, the ranks are prefixed, stopped and confined as the tasks of a job with an image are. */
    public static final String AS_TASKS = "surestate-as-tasks";

    static final String IMAGE = "container-image";
    static final String DECLARATIONS = """
    container-image= container-name= container-mounts+ container-workdir= container-env+ container-mount-home
    no-container-mount-home container-writable container-readonly container-remap-root no-container-remap-root
    container-entrypoint no-container-entrypoint container-entrypoint-log container-save=
    """;

    private static final String NAME = "container-name";
    private static final String MOUNTS = "container-mounts";
    private static final String HOME = "container-mount-home";
    private static final String SAVE = "container-save";
    private static final String REMAP_ROOT = "container-remap-root";
    private static final String ENTRYPOINT = "container-entrypoint";
    private static final String ENTRYPOINT_LOG = "container-entrypoint-log";

    /** These are the options that a variable turns on, each with its opposite. */
    private static final List<List<String>> SWITCHES = List.of(
            List.of(HOME, "no-" + HOME),
            List.of(REMAP_ROOT, "no-" + REMAP_ROOT),
            List.of(ENTRYPOINT, "no-" + ENTRYPOINT),
            List.of(ENTRYPOINT_LOG),
            List.of("container-writable", "container-readonly"),
            List.of("container-readonly", "container-writable"));

    private static final Pattern NAME_AND_MODE = Pattern.compile("([\\w.@+=-]{1,128})(?::(auto|create|exec|no_exec))?");
    private static final OptionSyntax SYNTAX = new OptionSyntax(DECLARATIONS);

    public static boolean areGiven(SlurmOptions options) {
        return options.has(IMAGE) || options.has(NAME);
    }

    /** Takes what the command line lacks from variables such as {@code PYXIS_CONTAINER_IMAGE}. */
    static void addDefaults(SlurmOptions options, Map<String, String> environment) {
        for (String name : List.of(IMAGE, NAME, MOUNTS, "container-workdir", "container-env", SAVE)) {
            if (name.equals(IMAGE) || name.equals(NAME) || areGiven(options)) {
                options.addDefaults(environment, Map.of(SbatchOptions.variable("PYXIS_", name), name));
            }
        }
        for (List<String> pair : SWITCHES) {
            // pyxis ignores other values too.
            String value = environment.getOrDefault(SbatchOptions.variable("PYXIS_", pair.get(0)), "");
            int chosen = value.matches("1|true|yes|y") ? 0 : value.matches("0|false|no|n") ? 1 : pair.size();
            if (chosen < pair.size() && areGiven(options) && pair.stream().noneMatch(options::has)) {
                options.put(pair.get(chosen), "");
            }
        }
    }

    /** Refuses bad values, and options that would have no effect. */
    void check() {
        if (areGiven(options)) {
            var unused = request();
            if (options.list("container-env").stream().anyMatch(name -> name.contains("="))) {
                options.refuse("container-env", "names only; set a value with --export=ALL,NAME=VALUE");
            }
        } else {
            names().stream()
                    .filter(name -> !name.startsWith("no-"))
                    .forEach(name -> options.refuse(name, "only with --" + IMAGE));
        }
    }

    private List<String> names() {
        return options.names().stream().filter(SYNTAX::declares).toList();
    }

    /** Returns the image as an absolute path, or as a reference to a registry. */
    private Optional<String> image() {
        return options.get(
                IMAGE,
                (option, text) -> ContainerValues.isSquashfs(text)
                        ? submitter.absolute(text)
                        : ContainerValues.image(option, text, submitter));
    }

    /** Returns the image if it is certain that the agent must provide it, and else an empty string. */
    public String imageToPull() {
        return image().filter(image -> !image.startsWith("/") && !options.has(NAME))
                .orElse("");
    }

    private List<StepMount> mounts() {
        List<String> items = options.list(MOUNTS);
        if (items.size() > JobLimits.MOUNTS_PER_GROUP_MAX) {
            options.refuse(MOUNTS, "at most " + JobLimits.MOUNTS_PER_GROUP_MAX + " mounts");
        }
        return items.stream()
                .map(text -> StepMount.parse("--" + MOUNTS, text, submitter))
                .toList();
    }

    private Optional<String> home() {
        return Optional.ofNullable(ExportedEnvironment.named(ExportedEnvironment.items(options), Map.of())
                        .getOrDefault("HOME", submitter.environment().get("HOME")))
                .filter(home -> options.has(HOME));
    }

    /** Returns where the account's home appears. In strict Slurm mode, that of a remapped root is {@code /root}, as under enroot. */
    private Optional<String> homeInContainer() {
        return home().map(home -> options.has(REMAP_ROOT) && mode().mountsHomeOnRoot() ? "/root" : home);
    }

    private SlurmMode mode() {
        return SlurmMode.ofJob(submitter.environment());
    }

    public boolean saves() {
        return options.has(SAVE);
    }

    private Optional<String> savedFile() {
        return options.get(SAVE, (option, text) -> {
            if (text.isEmpty() || text.endsWith("/")) {
                throw Values.bad(option, text, "the name of a file");
            }
            return submitter.absolute(text);
        });
    }

    /** Returns whether a task with an image could do the same, which needs neither srun nor user namespaces on its node. */
    public boolean fitTask() {
        return Stream.of(NAME, SAVE, "container-env", "container-readonly", REMAP_ROOT)
                        .noneMatch(options::has)
                && options.get(IMAGE).filter(ContainerValues::isSquashfs).isEmpty()
                && mounts().stream().allMatch(StepMount::isPlain);
    }

    /** Returns whether the options are those of one component, and {@link #fitTask fit a task}. */
    public boolean describeTasks() {
        return areGiven(options) && options.components().size() == 1 && fitTask();
    }

    /** Returns the fields for the agent's {@code surestate-container}. */
    public List<String> request() {
        List<String> fields = new ArrayList<>();
        image().ifPresent(image -> fields.add("image " + image));
        options.get(NAME).ifPresent(text -> {
            Matcher name = NAME_AND_MODE.matcher(text);
            if (!name.matches()) {
                options.refuse(NAME, "NAME[:create|:exec|:no_exec], with at most 128 letters, digits and ._-@+=");
            }
            fields.add("name " + name.group(1));
            fields.add("mode " + Objects.requireNonNullElse(name.group(2), "auto"));
        });
        Map.of("container-readonly", "read-only 1", REMAP_ROOT, "remap-root 1", AS_TASKS, "confined 1")
                .forEach((name, field) -> {
                    if (options.has(name)) {
                        fields.add(field);
                    }
                });
        savedFile().ifPresent(file -> fields.add("save " + file));
        homeInContainer().ifPresent(home -> fields.add("home " + home));
        Stream<StepMount> homes = Stream.concat(home().stream(), homeInContainer().stream())
                .distinct()
                .map(target -> new StepMount(home().orElseThrow(), target, List.of()));
        Stream.concat(homes, mounts().stream())
                .forEach(mount -> fields.addAll(List.of(
                        "source " + mount.source(),
                        "target " + mount.target(),
                        "flags " + String.join(",", mount.flags()))));
        return fields;
    }

    /** Returns the fields for {@code surestate-step}, which may differ among the steps in one container. */
    public List<String> stepFields() {
        List<String> fields = new ArrayList<>(List.of("container 1"));
        options.get("container-workdir").ifPresent(directory -> fields.add("container-workdir " + directory));
        options.list("container-env").forEach(name -> fields.add("container-env " + name));
        homeInContainer().ifPresent(home -> fields.addAll(List.of("variable HOME=" + home, "container-env HOME")));
        savedFile().ifPresent(file -> fields.add(SAVE + " " + file));
        Stream.of(ENTRYPOINT, ENTRYPOINT_LOG).filter(options::has).forEach(name -> fields.add(name + " 1"));
        if (options.has(ENTRYPOINT) && mode().runsEntrypointOncePerNode()) {
            fields.add("container-entrypoint-once 1");
        }
        if (options.has(AS_TASKS)) {
            fields.add("confined 1");
        }
        if (options.has(OWN_JOB)) {
            fields.add("own-job 1");
        }
        return fields;
    }

    /** Removes the options, and returns them for an srun on another machine, which has another directory and home. */
    public List<String> removeForSrun() {
        List<String> words = new ArrayList<>();
        for (String name : names()) {
            String value = switch (name) {
                case IMAGE -> image().orElseThrow();
                case SAVE -> savedFile().orElseThrow();
                case MOUNTS -> mounts().stream().map(StepMount::text).collect(Collectors.joining(","));
                default -> options.get(name).orElseThrow();
            };
            words.add("--" + name + (value.isEmpty() && !name.equals(MOUNTS) ? "" : "=" + value));
        }
        home().ifPresent(home -> words.add("--export=ALL,HOME=" + home));
        names().forEach(options::remove);
        return words;
    }
}
