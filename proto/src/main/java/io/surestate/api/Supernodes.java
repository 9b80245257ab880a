package io.surestate.api;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The topology levels within which accelerators of different nodes reach each other's memory. Pure. */
public final class Supernodes {
    /** The level of NVIDIA's NVLink domains. */
    public static final String NVLINK = "nvlink";

    /** The level of Ascend's SuperPoDs, and of the supernodes that operators declare. */
    public static final String SUPERNODE = "supernode";

    private static final int UUID_LENGTH = 36;
    private static final Pattern DISCOVERED =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}\\.\\d+");

    private static final Pattern DISCOVERED_OR_CLUSTER =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}(\\.\\d+)?");

    private Supernodes() {}

    /** Returns whether this is the id of a discovered NVLink domain, and no name that an operator gave. */
    public static boolean isDiscovered(String domain) {
        return domain.length() > UUID_LENGTH && DISCOVERED.matcher(domain).matches();
    }

    /** Replaces each id of a discovered NVLink domain in a text, and each cluster UUID. */
    public static String replaceDiscovered(String text, UnaryOperator<String> replacement) {
        return text.length() < UUID_LENGTH
                ? text
                : DISCOVERED_OR_CLUSTER
                        .matcher(text)
                        .replaceAll(id -> Matcher.quoteReplacement(replacement.apply(id.group())));
    }

    /** Returns the cluster UUID of a discovered NVLink domain, which is named {@code UUID.CLIQUE}. Any other name stands for itself. */
    public static String nvlinkCluster(String domain) {
        return isDiscovered(domain) ? domain.substring(0, UUID_LENGTH) : domain;
    }

    /** The name of the node's NVLink domain; empty = none. */
    public static String nvlinkDomain(NodeSpec node) {
        for (Domain domain : node.getDomainsList()) {
            if (domain.getLevel().equals(NVLINK)) {
                return domain.getName();
            }
        }
        return "";
    }
}
