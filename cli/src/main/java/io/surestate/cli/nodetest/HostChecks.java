package io.surestate.cli.nodetest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Warns of the host's settings that {@code host.sh} printed. They concern features that a site may not use. Pure. */
final class HostChecks {
    private static final String ADOPT = "surestate-pam-adopt";
    private static final Pattern OPENSSH = Pattern.compile("OpenSSH_([0-9]{1,3})\\.([0-9]{1,2})");
    /** This is OpenSSH 9.8, as major * 100 + minor. */
    private static final int FIRST_WITH_PENALTIES = 908;
    /** These families turn {@code user_readenv} off by default in every version. Linux-PAM does so since 1.4.0. */
    private static final Pattern SAFE_PAM_DEFAULT = Pattern.compile("\\b(debian|ubuntu|rhel|fedora)\\b");

    /** A rule of sshd's PAM stack. */
    private record Rule(String type, String file, String text) {}

    private HostChecks() {}

    static List<Comparison> of(ProbeOutput output) {
        List<Rule> rules = output.all("pam", 3).stream()
                .map(values -> new Rule(values.get(0), values.get(1), values.get(2)))
                .toList();
        List<Comparison> all = new ArrayList<>();
        userNamespaces(output).ifPresent(all::add);
        perl(output).ifPresent(all::add);
        if (adopts(rules, "session")) {
            userEnvironment(rules, output).ifPresent(all::add);
        }
        if (adopts(rules, "account")) {
            selinux(output).ifPresent(all::add);
            penalties(output).ifPresent(all::add);
        }
        return all;
    }

    private static boolean adopts(List<Rule> rules, String type) {
        return rules.stream()
                .anyMatch(rule -> rule.type().equals(type) && rule.text().contains(ADOPT));
    }

    private static Optional<Comparison> userNamespaces(ProbeOutput output) {
        if (output.value("userns-max").filter("0"::equals).isPresent()) {
            return Optional.of(Comparison.warning(
                    "user namespaces",
                    "none",
                    "none",
                    "Container steps need them. Raise the sysctl user.max_user_namespaces, and restart the agent."));
        }
        return output.value("apparmor")
                .filter("denied"::equals)
                .map(
                        denied -> Comparison.warning(
                                "user namespaces",
                                "with a profile",
                                "none",
                                "AppArmor denies them to container steps. Put Surestate's profile surestate-container into /etc/apparmor.d, load it with apparmor_parser -r, and restart the agent."));
    }

    private static Optional<Comparison> perl(ProbeOutput output) {
        String lacking = output.all("perl-lacks", 1).stream()
                .map(values -> values.get(0))
                .collect(Collectors.joining(", "));
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(Comparison.warning(
                        "perl",
                        "core modules",
                        "not all",
                        "Batch scripts and steps need " + lacking + ". Install the whole package perl."));
    }

    /** The auth rules come first, and all of them run before the session opens. */
    private static Optional<Comparison> userEnvironment(List<Rule> rules, ProbeOutput output) {
        boolean offByDefault =
                SAFE_PAM_DEFAULT.matcher(output.value("os").orElse("")).find();
        String files = rules.stream()
                .filter(rule -> !rule.type().equals("account"))
                .takeWhile(rule -> !rule.text().contains(ADOPT))
                .filter(rule -> rule.text().contains("user_readenv=1")
                        || !(offByDefault || rule.text().contains("user_readenv=0")))
                .map(Rule::file)
                .distinct()
                .collect(Collectors.joining(", "));
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(Comparison.warning(
                        "pam_env",
                        "user_readenv=0",
                        "may be 1",
                        "Users may be able to set the variables of " + ADOPT
                                + ", which runs as root. Give pam_env.so the option user_readenv=0 in " + files + "."));
    }

    private static Optional<Comparison> selinux(ProbeOutput output) {
        return output.value("selinux")
                .filter("1"::equals)
                .map(
                        enforcing -> Comparison.warning(
                                "selinux",
                                "enforcing",
                                "ssh may fail",
                                "The account rule of " + ADOPT
                                        + " runs as sshd_t, which may not be allowed to read the agent's dataDir. If users with a job are refused, keep only the session rule."));
    }

    private static Optional<Comparison> penalties(ProbeOutput output) {
        Matcher version = OPENSSH.matcher(output.value("openssh").orElse(""));
        boolean penalizes = version.find()
                && Integer.parseInt(version.group(1)) * 100 + Integer.parseInt(version.group(2))
                        >= FIRST_WITH_PENALTIES;
        return !penalizes || output.value("penalties").isPresent()
                ? Optional.empty()
                : Optional.of(
                        Comparison.warning(
                                "ssh penalties",
                                version.group(),
                                "no exemption seen",
                                "One refused user can lock a whole login host out. Name the login hosts and nodes in PerSourcePenaltyExemptList. If only root can read sshd's configuration, check with sshd -T."));
    }
}
