package io.surestate.cli.usage;

/** Formats text for CSV files (RFC 4180) that spreadsheets open. */
final class Csv {
    private Csv() {}

    /** Quotes a name. Quotes alone do not keep a spreadsheet from reading {@code =1+1} as a formula or {@code 1e5} as a number; an apostrophe does. */
    static String text(String name) {
        boolean plain = name.isEmpty() || Character.isLetter(name.codePointAt(0));
        return "\"" + (plain ? "" : "'") + name.replace("\"", "\"\"") + "\"";
    }
}
