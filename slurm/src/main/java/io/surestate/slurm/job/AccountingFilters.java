package io.surestate.slurm.job;

import io.surestate.api.SubmitterIds;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Applies the filters that only sacct has. */
public final class AccountingFilters {

    private AccountingFilters() {}

    /** Throws a usage error for a bad value. */
    public static Predicate<JobRecord> of(SlurmOptions options) {
        List<Predicate<JobRecord>> all = new ArrayList<>();
        options.get(SacctOption.NNODES, (option, text) -> range(option, text, JobRecord::nodeCount))
                .ifPresent(all::add);
        options.get(
                        SacctOption.NCPUS,
                        (option, text) ->
                                range(option, text, row -> row.allocated().cpus()))
                .ifPresent(all::add);
        if (!options.has(SacctOption.TIMELIMIT_MIN)) {
            options.refuse(SacctOption.TIMELIMIT_MAX, "only with --timelimit-min");
        }
        options.get(SacctOption.TIMELIMIT_MIN, Times::limitMillis).ifPresent(least -> {
            long most =
                    options.get(SacctOption.TIMELIMIT_MAX, Times::limitMillis).orElse(least);
            all.add(within(
                    orUnlimited(least),
                    orUnlimited(most),
                    row -> orUnlimited(row.job().getSpec().getTimeLimitMillis())));
        });
        List<String> groups = options.list(SacctOption.GID);
        if (!groups.stream().allMatch(group -> group.matches("[0-9]+"))) {
            options.refuse(SacctOption.GID, "numbers, since only the nodes know the names of groups");
        }
        if (!groups.isEmpty()) {
            all.add(row -> SubmitterIds.of(row.group())
                    .filter(ids -> groups.contains(Long.toString(ids.gid())))
                    .isPresent());
        }
        options.list(SacctOption.CONSTRAINTS)
                .forEach(feature -> all.add(row -> row.group().getNodeSelectorList().stream()
                        .anyMatch(
                                condition -> List.of(condition.split("\\|", -1)).contains(feature))));
        return row -> all.stream().allMatch(filter -> filter.test(row));
    }

    private static long orUnlimited(long millis) {
        return millis == 0 ? Long.MAX_VALUE : millis;
    }

    private static Predicate<JobRecord> range(String option, String text, ToLongFunction<JobRecord> amount) {
        String[] ends = text.split("-", 2);
        return within(Values.count(option, ends[0], 0), Values.count(option, ends[ends.length - 1], 0), amount);
    }

    private static Predicate<JobRecord> within(long least, long most, ToLongFunction<JobRecord> amount) {
        return row -> amount.applyAsLong(row) >= least && amount.applyAsLong(row) <= most;
    }
}
