package io.surestate.agent.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SkopeoErrorTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    reading manifest v1 in r.example/a: requested access to the resource is denied | DENIED
    Trying to obtain access token: invalid status code from registry 400 (Bad Request) | DENIED
    reading manifest v1 in r.example/a: toomanyrequests: slow down | RATE_LIMITED
    reading manifest v1 in r.example/unauthorized: manifest unknown | UNKNOWN_MANIFEST
    pinging container registry r.example: http: server gave HTTP response to HTTPS client | NO_TLS
    pinging container registry r.example: x509: certificate signed by unknown authority | UNTRUSTED
    writing blob: no space left on device | OTHER
    """)
    void classifiesTheFatalMessageWithoutTheImagesName(String message, SkopeoError.Kind kind) {
        String errors =
                "level=warning msg=\"unauthorized\"\nlevel=fatal msg=\"initializing source docker://r.example/a:v1: "
                        + message + "\"\n";

        assertThat(SkopeoError.parse(errors).map(SkopeoError::kind)).contains(kind);
    }
}
