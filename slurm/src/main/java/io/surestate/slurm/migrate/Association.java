package io.surestate.slurm.migrate;

import io.surestate.api.Names;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Represents a node of Slurm's account tree: the cluster, an account, or a user within an account. Not thread-safe. */
public final class Association {
    /** Users who are directly in Slurm's root account get this tenant. */
    static final String ROOT = "root";

    final Entry entry;

    /** This is the account as a tenant's name. */
    final String tenant;

    /** This is the user's name, and is empty for an account. */
    final String user;

    final Optional<Association> parent;
    final List<Association> children = new ArrayList<>();

    /** These are the QOS that it may use, with the inherited ones. */
    final Set<String> qos = new TreeSet<>();

    private final String statedDefault;

    Association(Entry entry, String tenant, String user, Optional<Association> parent) {
        this.entry = entry;
        this.tenant = tenant;
        this.user = user;
        this.parent = parent;
        List<String> listed = Values.list(entry.peek("qos").toLowerCase(Locale.ROOT));
        if (listed.stream().allMatch(name -> name.matches("[-+].*"))) {
            qos.addAll(parent.map(above -> above.qos).orElse(Set.of("normal")));
        }
        for (String name : listed) {
            if (name.startsWith("-")) {
                qos.remove(name.substring(1));
            } else {
                qos.add(name.replaceFirst("^\\+", ""));
            }
        }
        this.statedDefault = entry.peek("defaultqos").isEmpty()
                ? parent.map(above -> above.statedDefault).orElse("")
                : entry.peek("defaultqos").toLowerCase(Locale.ROOT);
    }

    boolean isUser() {
        return !user.isEmpty();
    }

    /** Returns the default QOS as Slurm chooses it. */
    String defaultQos() {
        if (!statedDefault.isEmpty()) {
            return statedDefault;
        }
        return qos.size() == 1 ? qos.iterator().next() : "normal";
    }

    boolean isUsersDefault() {
        return Names.ofAccount(entry.peek("defaultaccount")).equals(tenant);
    }

    /** Returns this association and all below it, each before its children. */
    Stream<Association> subtree() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(Association::subtree));
    }

    /** Returns the associations of each user below it. */
    Map<String, List<Association>> byUser() {
        return subtree()
                .filter(Association::isUser)
                .collect(Collectors.groupingBy(one -> one.user, TreeMap::new, Collectors.toList()));
    }
}
