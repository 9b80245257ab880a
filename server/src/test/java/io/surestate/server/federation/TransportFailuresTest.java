package io.surestate.server.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransportFailuresTest {
    @ParameterizedTest
    @CsvSource({
        "First received frame was not SETTINGS. Hex dump for first 5 bytes: 485454502f, speaks HTTP",
        "First received frame was not SETTINGS. Hex dump for first 5 bytes: 1503030002, requires TLS",
        "First received frame was not SETTINGS. Hex dump for first 5 bytes: 5353482d32, does not speak gRPC",
        "not an SSL/TLS record, does not use TLS",
        "Connection refused, Connection refused"
    })
    void namesWhatIsWrongWithAPeersAddress(String cause, String expected) {
        assertThat(RegionChannels.explained(
                        "west",
                        Status.INTERNAL.withCause(new IOException(cause)).asException()))
                .hasMessageContaining("region west: " + expected);
    }
}
