package io.surestate.server.provider;

import static io.surestate.server.provider.Providers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the example provider on a module in place of boto3, since moto never runs out of capacity. */
class Ec2CapacityTest {
    @TempDir
    private Path directory;

    /** EC2 starts one instance, and refuses the next with this error code. */
    private PoolProvider refusingWith(String code) throws IOException {
        Path python = Providers.program("python3");
        Path botocore = Files.createDirectories(directory.resolve("botocore"));
        Files.writeString(botocore.resolve("__init__.py"), "");
        Files.writeString(botocore.resolve("exceptions.py"), """
                class ClientError(Exception):
                    @property
                    def response(self): return {"Error": {"Code": self.args[0]}}
                """);
        Files.writeString(directory.resolve("boto3.py"), """
                from botocore.exceptions import ClientError
                class client:
                    def __init__(self, service): self.started = False
                    def get_paginator(self, name): return self
                    def paginate(self, Filters): return []
                    def run_instances(self, **arguments):
                        if self.started: raise ClientError("%s")
                        self.started = True
                """.formatted(code));
        Path wrapper = Providers.script(
                directory.resolve("provider"),
                "PATH='%s' PYTHONPATH=%s EC2_CLUSTER=test exec %s %s"
                        .formatted(
                                System.getenv("PATH"),
                                directory,
                                python,
                                Path.of("../conf/providers/ec2.py").toAbsolutePath()));
        return Providers.open(directory, "program: " + wrapper, () -> 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "InsufficientInstanceCapacity",
                "ReservationCapacityExceeded",
                "MaxSpotInstanceCountExceeded",
                "Unsupported",
                "InsufficientFreeAddressesInSubnet"
            })
    void namesTheNodesForWhichThereIsNoCapacity(String code) throws IOException {
        assertThat(refusingWith(code).add(request(false, "n1", "n2", "n3")).nodes())
                .containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void anyOtherErrorFailsTheCall() throws IOException {
        PoolProvider provider = refusingWith("UnauthorizedOperation");
        assertThatThrownBy(() -> provider.add(request(false, "n1", "n2")))
                .hasMessageContaining("UnauthorizedOperation");
    }
}
