package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DestinationTest {
    @ParameterizedTest
    @CsvSource({
        "S3.example.org:443,s3.example.org,,443,443",
        "10.2.0.0/16,10.2.0.0,16,,",
        "10.2.0.0/16:1-65535,10.2.0.0,16,1,65535",
        "fd00::/64,fd00::,64,,",
        "[fd00::1]:53,fd00::1,,53,53"
    })
    void readsHostSubnetAndPorts(String text, String host, Integer prefix, Integer first, Integer last) {
        assertThat(Destination.parse(text))
                .contains(new Destination(
                        host,
                        Optional.ofNullable(prefix),
                        Optional.ofNullable(first).map(port -> new PortRange(port, last))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a:0",
                "a:65536",
                "a:2-1",
                "a:",
                "a/8",
                "10.0.0.0/33",
                "10.0.0.256",
                "10.0.1",
                "010.0.0.1",
                "10.0.0.1.",
                "::/129",
                "1::2::3",
                "*.a.org",
                "a accept",
                "https://a"
            })
    void refusesAnythingElse(String text) {
        assertThat(Destination.parse(text)).isEmpty();
    }
}
