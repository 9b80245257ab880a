package io.surestate.api;

import io.surestate.api.v1.Tee;
import java.util.Optional;
import java.util.stream.Stream;

/** Names of trusted execution environments, as files spell them. */
public final class Tees {
    private Tees() {}

    /** Such as {@code SEV_SNP}. */
    public static String name(Tee tee) {
        return tee.name().replace("TEE_", "");
    }

    public static Optional<Tee> named(String name) {
        return Stream.of(Tee.TEE_SEV_SNP, Tee.TEE_TDX, Tee.TEE_SGX)
                .filter(tee -> name(tee).equals(name))
                .findFirst();
    }
}
