package io.surestate.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes {@code get} and {@code delete} work for the nouns that are no resource kinds, by rewriting such a command line to
 * the noun's own command: {@code get jobs} is {@code job list}. Pure.
 */
final class Nouns {
    /**
     * A noun and the commands of its group; empty = it has no such command.
     *
     * @param spellings in the singular; the plural has an s more
     */
    private record Noun(String group, List<String> spellings, String list, String get, String delete) {
        boolean isSpelt(String typed) {
            return spellings.contains(typed.toLowerCase(Locale.ROOT).replaceFirst("s$", ""));
        }

        String command(String verb, boolean named) {
            if (verb.equals("delete")) {
                return delete;
            }
            return list.isEmpty() || (named && !get.isEmpty()) ? get : list;
        }
    }

    private static final List<String> VERBS = List.of("get", "delete");

    private static final List<Noun> ALL = List.of(
            new Noun("job", List.of("job"), "list", "get", "cancel"),
            new Noun("node", List.of("node"), "list", "get", "remove"),
            new Noun("alloc", List.of("allocation", "alloc"), "list", "", "release"),
            new Noun("hold", List.of("hold"), "list", "", "release"),
            new Noun("server", List.of("server"), "list", "", "remove"),
            new Noun("request", List.of("request"), "", "get", ""));

    private Nouns() {}

    /**
     * Returns any other command line unchanged.
     *
     * @param takesValue whether the word after an option of a command, such as {@code [job, list]}, is that option's value
     */
    static List<String> rewrite(List<String> words, BiPredicate<List<String>, String> takesValue) {
        if (Collections.disjoint(words, VERBS)) {
            return words;
        }
        // Of the two, delete has all options that take a value.
        Predicate<String> ofVerb = option -> takesValue.test(List.of("delete"), option);
        int verb = nextOperand(words, 0, ofVerb);
        int kind = verb < words.size() && VERBS.contains(words.get(verb))
                ? nextOperand(words, verb + 1, ofVerb)
                : words.size();
        if (kind >= words.size()) {
            return words;
        }
        List<String> typed = List.of(words.get(kind).split("/", 2));
        Optional<Noun> found =
                ALL.stream().filter(noun -> noun.isSpelt(typed.get(0))).findFirst();
        if (found.isEmpty()) {
            return words;
        }
        Noun noun = found.get();
        List<String> rest = new ArrayList<>(words.subList(verb + 1, kind));
        rest.addAll(typed.subList(1, typed.size()));
        rest.addAll(words.subList(kind + 1, words.size()));
        List<String> listing = List.of(noun.group(), noun.command("get", false));
        boolean named = nextOperand(rest, 0, option -> takesValue.test(listing, option)) < rest.size();
        String command = noun.command(words.get(verb), named);
        return command.isEmpty()
                ? words
                : Stream.of(words.subList(0, verb), List.of(noun.group(), command), rest)
                        .flatMap(List::stream)
                        .toList();
    }

    /** The position of the next word that is neither an option nor its value; at least the size if there is none. */
    private static int nextOperand(List<String> words, int from, Predicate<String> takesValue) {
        int at = from;
        while (at < words.size() && words.get(at).startsWith("-")) {
            at += takesValue.test(words.get(at)) ? 2 : 1;
        }
        return at;
    }
}
