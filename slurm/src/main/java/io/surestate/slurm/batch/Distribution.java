package io.surestate.slurm.batch;

import io.surestate.api.Names;
import io.surestate.command.FileStatus;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes how {@code --distribution} gives a step's ranks to its nodes. Pure.
 *
 * @param text is as {@code SLURM_DISTRIBUTION} has it, or empty if it was not given
 * @param planeSize is how many consecutive ranks a node gets in its turn, or 0 for all of its ranks
 */
public record Distribution(String text, int planeSize) {
    /** This variable has the node list of a job with an arbitrary distribution, for its steps. */
    static final String HOSTS_VARIABLE = "SLURM_ARBITRARY_NODELIST";

    private static final String ARBITRARY = "arbitrary";
    private static final String OF_CPUS = "(?::(\\*|block|cyclic|fcyclic))?";
    private static final Pattern FORM = Pattern.compile("(?:plane=([0-9]{1,7})|(\\*|block|cyclic|arbitrary)" + OF_CPUS
            + OF_CPUS + ")(,(?:no)?pack)?|((?:no)?pack)");

    public static Distribution of(SlurmOptions options) {
        return options.get(JobOption.DISTRIBUTION, Distribution::parse).orElse(new Distribution("", 0));
    }

    private static Distribution parse(String option, String given) {
        Matcher form = FORM.matcher(given.toLowerCase(Locale.ROOT));
        if (!form.matches()) {
            throw Values.bad(option, given, "block, cyclic, plane=SIZE or arbitrary, perhaps with ,Pack");
        }
        String packing = Objects.requireNonNullElse(form.group(5), "");
        if (form.group(6) != null) {
            return new Distribution(form.group(6), 0);
        }
        if (form.group(1) != null) {
            return new Distribution("plane" + packing, Values.count(option, form.group(1), 1));
        }
        String nodes = form.group(2).replace("*", "block");
        Optional<String> sockets =
                Optional.ofNullable(form.group(3)).map(method -> ":" + method.replace("*", "cyclic"));
        String cores = Optional.ofNullable(form.group(4))
                .map(method -> method.equals("*") ? sockets.orElseThrow() : ":" + method)
                .orElse("");
        return new Distribution(nodes + sockets.orElse("") + cores + packing, nodes.equals("cyclic") ? 1 : 0);
    }

    /** Adds what {@code SLURM_HOSTFILE} and {@code SLURM_DIST_PLANESIZE} say. */
    static void addDefaults(SlurmOptions options, Submitter submitter) {
        Map<String, String> environment = submitter.environment();
        String file = environment.getOrDefault("SLURM_HOSTFILE", "");
        if (!file.isEmpty() && !options.has(JobOption.NODELIST) && !options.has(JobOption.NODEFILE)) {
            String path = file.contains("/") ? file : "./" + file;
            if (namesHosts(path, submitter)) {
                options.put(JobOption.NODELIST, path, "SLURM_HOSTFILE: ");
                options.put(JobOption.DISTRIBUTION, ARBITRARY);
            } else {
                submitter.warn("ignored: " + Names.message("SLURM_HOSTFILE", file, "a file of host names"));
            }
        }
        String size = environment.get("SLURM_DIST_PLANESIZE");
        options.get(JobOption.DISTRIBUTION)
                .filter(given -> size != null && given.matches("(?i)plane(,.*)?"))
                .ifPresent(given ->
                        options.put(JobOption.DISTRIBUTION, "plane=" + size + given.substring("plane".length())));
        if (of(options).isArbitrary() && !options.has(JobOption.NODELIST) && !options.has(JobOption.NODEFILE)) {
            Optional.ofNullable(environment.get(HOSTS_VARIABLE))
                    .ifPresentOrElse(
                            hosts -> options.put(JobOption.NODELIST, hosts, HOSTS_VARIABLE + ": "),
                            () -> options.put(JobOption.DISTRIBUTION, "block"));
        }
    }

    private static boolean namesHosts(String path, Submitter submitter) {
        SlurmOptions file = new SlurmOptions(SbatchOptions.SRUN).readingFilesOf(submitter.caller());
        file.put(JobOption.NODELIST, path, "SLURM_HOSTFILE: ");
        return submitter
                        .caller()
                        .status(submitter.directory().resolve(path))
                        .filter(FileStatus::isRegularFile)
                        .isPresent()
                && !file.hosts(JobOption.NODELIST).isEmpty();
    }

    /** Returns whether {@code --nodelist} names the node of each rank. */
    public boolean isArbitrary() {
        return text.startsWith(ARBITRARY);
    }

    /** Returns whether the first nodes are filled, instead of all getting the same number. */
    public boolean packs() {
        return text.matches("(block[a-z:]*,)?pack");
    }

    boolean bindsCpus() {
        return text.contains(":");
    }

    public Map<String, String> variables() {
        if (text.startsWith("plane")) {
            return Map.of("SLURM_DISTRIBUTION", text, "SLURM_DIST_PLANESIZE", Integer.toString(planeSize));
        }
        return text.isEmpty() ? Map.of() : Map.of("SLURM_DISTRIBUTION", text);
    }

    /** Returns the ranks of each node, given how many each has. */
    public List<List<Integer>> ranks(List<Integer> counts) {
        List<List<Integer>> ranks = new ArrayList<>();
        counts.forEach(count -> ranks.add(new ArrayList<>()));
        int total = counts.stream().mapToInt(Integer::intValue).sum();
        int next = 0;
        for (int node = 0; next < total; node = (node + 1) % counts.size()) {
            int missing = counts.get(node) - ranks.get(node).size();
            for (int turn = planeSize == 0 ? missing : Math.min(planeSize, missing); turn > 0; turn--) {
                ranks.get(node).add(next++);
            }
        }
        return ranks;
    }
}
