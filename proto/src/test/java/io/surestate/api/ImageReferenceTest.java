package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImageReferenceTest {
    private static final String DIGEST = "sha256:" + "0123456789abcdef".repeat(4);

    @ParameterizedTest
    @CsvSource({
        "python,docker.io/library/python:latest",
        "python:3.12,docker.io/library/python:3.12",
        "index.docker.io/lab/fit,docker.io/lab/fit:latest",
        "NVCR.io/nvidia/pytorch:25.01-py3,nvcr.io/nvidia/pytorch:25.01-py3",
        "localhost/a__b/c--d,localhost/a__b/c--d:latest",
        "hub:5000/x,hub:5000/x:latest",
        "[::1]:5000/x:1,[::1]:5000/x:1"
    })
    void completesAReference(String text, String complete) {
        assertThat(ImageReference.parse(text).orElseThrow()).hasToString(complete);
        assertThat(ImageReference.parse(complete).orElseThrow()).hasToString(complete);
    }

    @Test
    void aDigestWinsOverATag() {
        assertThat(ImageReference.parse("a.b/c:1@" + DIGEST).orElseThrow()).hasToString("a.b/c@" + DIGEST);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/images/x",
                "../x",
                "./x",
                "a.b/../c",
                "Python",
                "x:",
                "x@sha256:0",
                "-a.b/x",
                "a b",
                "https://a.b/x",
                "x/"
            })
    void refusesAnythingElse(String text) {
        assertThat(ImageReference.parse(text)).isEmpty();
    }
}
