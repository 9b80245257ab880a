package io.surestate.slurm.batch;

import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Translates {@code --constraint}, {@code --nodelist} and {@code --exclude} to a node selector. */
final class NodeSelectors {
    private static final String ALTERNATIVES = "[\\w.=/!|-]+";

    private NodeSelectors() {}

    static List<String> of(SlurmOptions options, Set<String> knownNodes) {
        List<String> conditions = new ArrayList<>(
                options.get(JobOption.CONSTRAINT, NodeSelectors::constraint).orElse(List.of()));
        List<String> wanted = options.hosts(JobOption.NODELIST);
        Set<String> excluded = Set.copyOf(options.hosts(JobOption.EXCLUDE));
        if (!wanted.isEmpty()) {
            conditions.add("name=" + String.join("|name=", wanted));
        }
        knownNodes.stream().filter(excluded::contains).sorted().forEach(node -> conditions.add("name!=" + node));
        return conditions;
    }

    private static List<String> constraint(String option, String text) {
        List<String> terms = Values.list(text.replace('&', ','));
        List<String> conditions = new ArrayList<>();
        for (String term : terms) {
            boolean grouped = term.matches("\\(.*\\)|\\[.*]");
            String condition = grouped ? term.substring(1, term.length() - 1) : term;
            if (!condition.matches(ALTERNATIVES) || (!grouped && terms.size() > 1 && term.contains("|"))) {
                throw Values.bad(option, text, "features as in a, a|b, a&b or (a|b)&c, without counts");
            }
            conditions.add(condition);
        }
        return conditions;
    }
}
