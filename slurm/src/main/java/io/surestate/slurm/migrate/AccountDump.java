package io.surestate.slurm.migrate;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the file that {@code sacctmgr dump} writes, with lines such as {@code User - 'alice':Fairshare=1}. Not thread-safe. */
final class AccountDump {
    private static final Pattern LINE =
            Pattern.compile("(?i)(Cluster|Parent|Account|User|QOS)\\s*-\\s*('[^']*+'|\"[^\"]*+\"|[^:]*+)\\s*+(.*)");

    /** A GPU's type follows a colon that ends no value. */
    private static final Pattern PAIR = Pattern.compile(
            "\\G:\\s*+(\\w++)\\s*+=\\s*+('.*?'(?=\\s*+(?::|$))|\"[^\"]*+\"|(?:gres/\\w++:|[^:])*+)\\s*+");

    private final List<Finding> findings;
    private final Map<String, Association> accounts = new HashMap<>();
    private final Map<String, Integer> depths = new HashMap<>(Map.of(Association.ROOT, 0));
    private String parent = Association.ROOT;

    private AccountDump(List<Finding> findings) {
        this.findings = findings;
    }

    /** Returns the root of the tree. */
    static Association read(HardwareSource source, List<Finding> findings) {
        AccountDump dump = new AccountDump(findings);
        List<String> lines = source.text().lines().map(String::strip).toList();
        for (int at = 0; at < lines.size(); at++) {
            if (!lines.get(at).isEmpty() && !lines.get(at).startsWith("#")) {
                dump.add(source.name() + ":" + (at + 1), lines.get(at));
            }
        }
        return dump.account(source.name(), Association.ROOT);
    }

    private void add(String place, String text) {
        Matcher line = LINE.matcher(text);
        if (!line.matches()) {
            throw Values.bad(
                    place + ": line", text, "a line of sacctmgr dump, such as Account - 'physics':Fairshare=10");
        }
        String kind = line.group(1).toLowerCase(Locale.ROOT);
        String name = unquoted(line.group(2));
        String subject = kind.equals("user") ? "user " + name + " in " + parent : kind + " " + name;
        Entry entry = new Entry(place, subject, pairs(place, line.group(3)), findings);
        switch (kind) {
            case "cluster" ->
                define(place, Association.ROOT, new Association(entry, Association.ROOT, "", Optional.empty()));
            case "parent" -> parent = account(place, Names.ofAccount(name)).tenant;
            case "account" -> addAccount(place, Names.ofAccount(name), entry);
            case "user" -> addUser(place, name, entry);
            default -> addQos(entry);
        }
    }

    /** The table of QOS has all but these limits. */
    private static void addQos(Entry entry) {
        entry.reportAsUnneeded("name", "QOS are read from the table that --qos names.");
        entry.rest().stream()
                .filter(key -> key.matches(".*accrue.*|maxtresrunmins.*|minprio.*|limitfactor"))
                .forEach(key -> entry.report(key, Advice.ofAccounting(key)));
    }

    private void addAccount(String place, String tenant, Entry entry) {
        Names.subdomainProblem(place + ": account", tenant).ifPresent(problem -> {
            throw CliException.usage(problem + "; rename it in this file");
        });
        int depth = depths.getOrDefault(parent, 0) + 1;
        if (depth > SchedulingLimits.TENANT_DEPTH_MAX) {
            throw Values.bad(
                    place + ": account", tenant, "a tree of at most " + SchedulingLimits.TENANT_DEPTH_MAX + " levels");
        }
        depths.put(tenant, depth);
        Association above = account(place, parent);
        Association account = new Association(entry, tenant, "", Optional.of(above));
        define(place, tenant, account);
        above.children.add(account);
    }

    private void addUser(String place, String name, Entry entry) {
        Association account = account(place, parent);
        if (name.equals("root")) {
            entry.reportAsUnneeded("defaultaccount", "The admin's token takes the place of root.");
        } else if (Roles.accountProblem("user", name).isPresent()) {
            entry.report(
                    "name",
                    name,
                    "The user is left out: an account has up to 64 letters, digits and ._@- and no reserved name.");
        } else {
            account.children.add(new Association(entry, account.tenant, name, Optional.of(account)));
        }
    }

    private void define(String place, String tenant, Association account) {
        if (accounts.putIfAbsent(tenant, account) != null) {
            throw Values.bad(place + ": account", tenant, "one cluster, and each account once; _ counts as -");
        }
    }

    private Association account(String place, String tenant) {
        return Optional.ofNullable(accounts.get(tenant))
                .orElseThrow(() -> tenant.equals(Association.ROOT)
                        ? CliException.usage(place + ": no Cluster line (expected: the file that sacctmgr dump writes)")
                        : Values.bad(place + ": Parent", tenant, "an account of an earlier line"));
    }

    private static Map<String, String> pairs(String place, String text) {
        Map<String, String> values = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        int end = 0;
        while (pair.find()) {
            values.put(pair.group(1).toLowerCase(Locale.ROOT), unquoted(pair.group(2)));
            end = pair.end();
        }
        if (!text.substring(end).matches(":?")) {
            throw Values.bad(place + ": settings", text.substring(end), ":Key=value pairs");
        }
        return values;
    }

    private static String unquoted(String text) {
        return text.strip().replaceFirst("^(['\"])(.*)\\1$", "$2");
    }
}
