package io.surestate.slurm.report;

import io.surestate.api.Names;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.api.v1.UsageSum;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Arranges the sums of each tenant's users as the lines of sreport's reports. */
final class UsageLines {
    private static final String ROOT = "root";
    private static final int TOP_DEFAULT = 10;

    private final ReportRequest request;
    private final Map<String, String> parents;
    private final List<Line> users;

    /**
     * Describes one line.
     *
     * @param user is empty on the line of an account
     */
    record Line(String account, String user, List<UsageAmounts> parts) {
        long sum(ToLongFunction<UsageAmounts> figure) {
            return parts.stream().mapToLong(figure).sum();
        }
    }

    /**
     * Selects the sums that pass the request's conditions.
     *
     * @param parents has the parent of each tenant that has one
     */
    UsageLines(ReportRequest request, List<UsageSum> sums, Map<String, String> parents) {
        this.request = request;
        this.parents = parents;
        List<String> accounts = accounts();
        List<String> logins = request.list("users");
        this.users = sums.stream()
                .map(sum -> new Line(sum.getKey().getTenant(), sum.getKey().getUser(), List.of(sum.getAmounts())))
                .filter(line -> accounts.isEmpty() || !Collections.disjoint(accounts, path(line.account())))
                .filter(line -> logins.isEmpty() || logins.contains(line.user()))
                .toList();
    }

    private List<String> accounts() {
        return request.list("accounts").contains(ROOT)
                ? List.of()
                : request.list("accounts").stream().map(Names::ofAccount).toList();
    }

    /** Returns the names from the top-level ancestor down to the tenant. */
    private List<String> path(String tenant) {
        List<String> path = new ArrayList<>();
        for (String at = tenant; !at.isEmpty(); at = parents.getOrDefault(at, "")) {
            path.add(0, at);
        }
        return path;
    }

    Line total() {
        return merged(ROOT, "", users);
    }

    private static Line merged(String account, String user, List<Line> lines) {
        return new Line(
                account,
                user,
                lines.stream().flatMap(line -> line.parts().stream()).toList());
    }

    /** Returns each account with the sum of all below it, then its users, and then the accounts below it. */
    List<Line> byAccount() {
        List<String> wanted = accounts();
        // The separator sorts before every character of a name, so an account comes right after its parent.
        Map<String, List<Line>> byPath = new TreeMap<>();
        for (Line user : users) {
            List<String> path = path(user.account());
            for (int depth = 1; depth <= path.size(); depth++) {
                if (wanted.isEmpty() || !Collections.disjoint(wanted, path.subList(0, depth))) {
                    byPath.computeIfAbsent(String.join(" ", path.subList(0, depth)), first -> new ArrayList<>())
                            .add(user);
                }
            }
        }
        boolean ofAllUsers = request.list("users").isEmpty();
        List<Line> lines =
                new ArrayList<>(wanted.isEmpty() && ofAllUsers && !users.isEmpty() ? List.of(total()) : List.of());
        byPath.forEach((path, below) -> {
            String account = path.substring(path.lastIndexOf(' ') + 1);
            String indent = " ".repeat(request.has("tree") ? depth(account, wanted) : 0);
            if (ofAllUsers) {
                lines.add(merged(indent + account, "", below));
            }
            below.stream()
                    .filter(user -> user.account().equals(account))
                    .forEach(user -> lines.add(
                            new Line((request.has("tree") ? indent + " " : "") + account, user.user(), user.parts())));
        });
        return lines;
    }

    /** Counts from the root, or from the first of the wanted accounts on the path. */
    private int depth(String account, List<String> wanted) {
        return wanted.isEmpty()
                ? path(account).size()
                : (int) path(account).stream()
                                .dropWhile(name -> !wanted.contains(name))
                                .count()
                        - 1;
    }

    /** Returns a line for each user of each account, the largest first. With {@code Group}, a user's accounts are one line. */
    List<Line> byUser(ReportedTres order) {
        // As in Slurm, these reports leave out the accounts below those that are named.
        List<String> wanted = accounts();
        List<Line> own = users.stream()
                .filter(line -> wanted.isEmpty() || wanted.contains(line.account()))
                .toList();
        Stream<Line> lines = request.has("group")
                ? own.stream()
                        .collect(Collectors.groupingBy(Line::user, TreeMap::new, Collectors.toList()))
                        .entrySet()
                        .stream()
                        .map(user -> merged(
                                user.getValue().stream().map(Line::account).collect(Collectors.joining(", ")),
                                user.getKey(),
                                user.getValue()))
                : own.stream();
        return lines.sorted(Comparator.comparingLong(line -> -line.sum(order::millis)))
                .toList();
    }

    int topCount() {
        String text = request.conditions().getOrDefault("topcount", Integer.toString(TOP_DEFAULT));
        if (!text.matches("-1|[1-9][0-9]{0,8}")) {
            throw Values.bad("TopCount", text, "a positive number, or -1 for all");
        }
        return text.equals("-1") ? Integer.MAX_VALUE : Integer.parseInt(text);
    }
}
