package io.surestate.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BundleTest {
    @Test
    void anEmptyJournalSaysWhy() {
        assertThat(Bundle.journal("\n")).contains("no entries", "as root");
        assertThat(Bundle.journal("surestated[7]: started\n")).isEqualTo("surestated[7]: started\n");
    }
}
