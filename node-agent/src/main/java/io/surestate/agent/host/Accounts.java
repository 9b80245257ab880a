package io.surestate.agent.host;

import io.surestate.api.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Accounts of the machine that tasks may run as. Immutable.
 *
 * @param ordinary for tasks that name none; empty = the agent's own
 * @param allowed that tasks may name
 */
public record Accounts(String ordinary, List<String> allowed) {
    public Accounts {
        allowed = List.copyOf(allowed);
    }

    /** Tasks run as the agent does. */
    public static Accounts own() {
        return new Accounts("", List.of());
    }

    /** The account to become, for a task that names this one or, empty, none. */
    public Optional<String> of(String named) {
        String account = named.isEmpty() ? ordinary : named;
        return account.isEmpty() ? Optional.empty() : Optional.of(account);
    }

    /**
     * Looks up the account of {@link #of}. May block.
     *
     * @throws IOException if the machine has none of that name, or the name service fails
     */
    public Optional<Account> find(String named) throws IOException {
        Optional<String> name = of(named);
        if (name.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Account.find(name.get()).orElseThrow(() -> new IOException(unknown(name.get()))));
    }

    private static String unknown(String account) {
        return Names.message("user", account, "an account of this node");
    }

    /**
     * Validates the account that a task names, without asking the name service.
     *
     * @throws IllegalArgumentException if a task may not name it
     */
    public void check(String named) {
        if (!named.isEmpty() && !named.equals(ordinary) && !allowed.contains(named)) {
            throw new IllegalArgumentException(Names.message(
                    "user", named, "one of drivers.users of this node's agent: " + String.join(", ", allowed)));
        }
    }

    /** An account's uid and gid. */
    public record Numbers(int uid, int gid) {
        public static Numbers of(Path directory) throws IOException {
            Map<String, Object> attributes = Files.readAttributes(directory, "unix:uid,gid");
            return new Numbers(
                    (Integer) attributes.getOrDefault("uid", 0), (Integer) attributes.getOrDefault("gid", 0));
        }
    }
}
