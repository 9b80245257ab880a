package io.surestate.command.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void drainedRowsKeepTheirColumnWidths() {
        Table table = new Table("A", "B").row("long", "");
        assertThat(table.drain()).isEqualTo("A     B\nlong  -\n");
        assertThat(table.row("x", "y").drain()).isEqualTo("x     y\n");
        assertThat(table.line("x", "y")).isEqualTo("x     y");
    }

    @Test
    void aCellCannotBeginAnotherRow() {
        assertThat(new Table().row("a", "one\r\ntwo", "z").toString()).isEqualTo("a  one\\u{d}\\u{a}two  z\n");
    }

    @Test
    void textIsNeitherMarkupNorCut() {
        assertThat(new Table().row("@|bold x|@", "训练任务训练任务").toString()).isEqualTo("@|bold x|@  训练任务训练任务\n");
    }
}
