package io.surestate.agent.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UserFilesTest {
    @Test
    void aFileServerMayUseAllBitsOfAnInodeNumber() {
        assertThat(UserFiles.attributesOf("33188 5 1800000000 52 18446744073709551615"))
                .isEqualTo(new FileAccess.Attributes(33_188, 5, 1_800_000_000));
    }
}
