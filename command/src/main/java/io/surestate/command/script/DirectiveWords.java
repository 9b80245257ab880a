package io.surestate.command.script;

import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.List;

/** Splits a directive into words. Quotes group, {@code #} begins a comment, and nothing is expanded. */
final class DirectiveWords {
    private DirectiveWords() {}

    /**
     * Returns the words of a directive's text.
     *
     * @param slurm whether a backslash escapes and a comment can begin inside a word, as under sbatch
     */
    static List<String> split(String where, String text, boolean slurm) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean inWord = false;
        boolean escaped = false;
        char quote = 0;
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (escaped) {
                word.append(c);
                escaped = false;
                inWord = true;
            } else if (slurm && c == '\\') {
                escaped = true;
            } else if (quote != 0) {
                if (c == quote) {
                    quote = 0;
                } else {
                    word.append(c);
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                inWord = true;
            } else if (c == '#' && (slurm || !inWord)) {
                break;
            } else if (!Character.isWhitespace(c) && !Character.isSpaceChar(c)) {
                word.append(c);
                inWord = true;
            } else if (inWord) {
                words.add(word.toString());
                word.setLength(0);
                inWord = false;
            }
        }
        if (quote != 0) {
            throw Values.bad(where, text.strip(), "options, quotes closed");
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }
}
