package io.surestate.scheduler.classify;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits shell text into commands and words, without comments, quotes and here-documents. It approximates the shell,
 * accepts any text, and takes linear time. Single use.
 */
final class ShellLexer {
    private final String text;
    private final List<List<String>> commands = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private List<String> words = new ArrayList<>();
    private String hereDocumentEnd = "";
    private int at;

    private ShellLexer(String text) {
        this.text = text;
    }

    static List<List<String>> commands(String text) {
        ShellLexer lexer = new ShellLexer(text);
        while (lexer.at < text.length()) {
            lexer.next(text.charAt(lexer.at++));
        }
        lexer.endCommand();
        return lexer.commands;
    }

    private void next(char next) {
        switch (next) {
            case ' ', '\t', '\r' -> endWord();
            case ';', '|', '&', ')' -> endCommand();
            case '\n' -> {
                endCommand();
                skipHereDocument();
            }
            case '\\' -> escaped();
            case '\'', '"', '`' -> quoted(next);
            case '(' -> parenthesis();
            case '#' -> comment();
            case '<', '>' -> redirection(next);
            default -> word.append(next);
        }
    }

    private void escaped() {
        if (at < text.length()) {
            char next = text.charAt(at++);
            if (next != '\n') {
                word.append(next);
            }
        }
    }

    private void quoted(char quote) {
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == quote) {
                return;
            }
            if (next == '\\' && quote != '\'') {
                escaped();
            } else {
                word.append(next);
            }
        }
    }

    /** The elements of an array become one word, and so does a command substitution. */
    private void parenthesis() {
        char before = word.isEmpty() ? ' ' : word.charAt(word.length() - 1);
        if (before != '=' && before != '$') {
            endCommand();
            return;
        }
        if (before == '$') {
            word.append('(');
        }
        char quote = 0;
        for (int depth = 1; at < text.length(); ) {
            char next = text.charAt(at++);
            if (quote == 0) {
                quote = next == '"' || next == '\'' ? next : 0;
                depth += next == '(' ? 1 : next == ')' ? -1 : 0;
            } else if (next == quote) {
                quote = 0;
            }
            if (depth == 0) {
                return;
            }
            if (quote == 0 && next == '#' && text.charAt(at - 2) <= ' ') {
                at = endOfLine();
            } else if (next != '"' && next != '\'' && next != '\\') {
                word.append(next);
            }
        }
    }

    private void comment() {
        if (word.isEmpty()) {
            at = endOfLine();
        } else {
            word.append('#');
        }
    }

    /** Skips a redirection and its file name, which says nothing about the program. */
    private void redirection(char direction) {
        endWord();
        int start = at - 1;
        while (at < text.length() && "<>&- ".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        StringBuilder target = new StringBuilder();
        for (; at < text.length() && " \t\r\n;|&)".indexOf(text.charAt(at)) < 0; at++) {
            if ("'\"\\".indexOf(text.charAt(at)) < 0) {
                target.append(text.charAt(at));
            }
        }
        if (direction == '<' && text.startsWith("<<", start) && !text.startsWith("<<<", start)) {
            hereDocumentEnd = target.toString();
        }
    }

    private void skipHereDocument() {
        while (!hereDocumentEnd.isEmpty() && at < text.length()) {
            int end = endOfLine();
            if (text.substring(at, end).strip().equals(hereDocumentEnd)) {
                hereDocumentEnd = "";
            }
            at = Math.min(text.length(), end + 1);
        }
    }

    private int endOfLine() {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end;
    }

    private void endWord() {
        if (!word.isEmpty()) {
            words.add(word.toString());
            word.setLength(0);
        }
    }

    private void endCommand() {
        endWord();
        if (!words.isEmpty()) {
            commands.add(words);
            words = new ArrayList<>();
        }
    }
}
