package io.surestate.testkit.docs;

import static org.assertj.core.api.Assertions.assertThat;

/** Builds a generated Markdown page. One thread. */
final class Page {
    static final String REGENERATE = ".ci/test ReferencePagesTest -Ddocs.write";

    private final StringBuilder text = new StringBuilder();

    Page(String title, String source) {
        text.append("<!-- Generated from ").append(source).append(". Do not edit; see CONTRIBUTING.md. -->\n");
        block("# " + title);
    }

    void block(String markdown) {
        if (!markdown.isBlank()) {
            text.append('\n').append(markdown.strip()).append('\n');
        }
    }

    void table(String... headings) {
        text.append('\n');
        row(headings);
        text.append("|---".repeat(headings.length)).append("|\n");
    }

    void row(String... cells) {
        for (String cell : cells) {
            text.append("| ")
                    .append(cell.replaceAll("\\s+", " ").strip().replace("|", "\\|"))
                    .append(' ');
        }
        text.append("|\n");
    }

    String text() {
        return text.toString();
    }

    static String code(String text) {
        return "`" + text + "`";
    }

    /** Returns the description of a key, which must state a default or that the key is required. */
    static String described(String key, String description) {
        assertThat(description).as("comment on " + key).containsAnyOf("Default: ", "Required");
        return description;
    }
}
