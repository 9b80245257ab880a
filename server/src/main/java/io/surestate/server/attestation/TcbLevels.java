package io.surestate.server.attestation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Looks up Intel's status of a platform, a TDX module and a quoting enclave in verified collateral, whose levels descend. */
final class TcbLevels {
    private static final int COMPONENTS = 16;
    private static final int PCE_SVN = 17;

    /** These are offsets in the report of a trust domain, which begins with the minor and the major version of its module. */
    private static final int MODULE_MINOR = 0;

    private static final int MODULE_MAJOR = 1;
    private static final int MODULE_SIGNER = 64;
    private static final int MODULE_ATTRIBUTES = 112;

    /** These are offsets in the report of an enclave. */
    private static final int MISC_SELECT = 16;

    private static final int ATTRIBUTES = 48;
    private static final int SIGNER = 128;
    private static final int PRODUCT = 256;
    private static final int VERSION = 258;

    private TcbLevels() {}

    /**
     * @param pckTcb the versions that the PCK certificate states
     * @param teeTcb of a trust domain; empty for an enclave
     */
    static String ofPlatform(JsonNode info, Der pckTcb, Optional<Bytes> teeTcb) {
        // A module with a major version is judged by its own identity, and not by the first two components.
        int first = teeTcb.filter(tcb -> tcb.u8(MODULE_MAJOR) > 0).isPresent() ? 2 : 0;
        return status(
                "platform",
                info,
                level -> reaches(pckTcb.member(PCE_SVN).integer(), level.path("pcesvn"))
                        && IntStream.range(0, COMPONENTS)
                                .allMatch(i -> reaches(
                                        pckTcb.member(i + 1).integer(),
                                        level.path("sgxtcbcomponents").path(i).path("svn")))
                        && teeTcb.stream()
                                .allMatch(tcb -> IntStream.range(first, COMPONENTS)
                                        .allMatch(i -> reaches(
                                                tcb.u8(i),
                                                level.path("tdxtcbcomponents")
                                                        .path(i)
                                                        .path("svn")))));
    }

    /** Refuses a module that Intel has not signed, and returns its status. That is empty for major version 0, whose level is part of the platform's. */
    static Optional<String> ofModule(JsonNode info, Bytes trustDomain) {
        int major = trustDomain.u8(MODULE_MAJOR);
        JsonNode identity = major == 0 ? info.path("tdxModule") : MissingNode.getInstance();
        for (JsonNode candidate : info.path("tdxModuleIdentities")) {
            if (major > 0
                    && candidate
                            .path("id")
                            .asText()
                            .equalsIgnoreCase(
                                    "TDX_" + trustDomain.at(MODULE_MAJOR, 1).hex())) {
                identity = candidate;
            }
        }
        Refusal.unless(
                trustDomain
                                .at(MODULE_SIGNER, 48)
                                .hex()
                                .equalsIgnoreCase(identity.path("mrsigner").asText())
                        && matches(trustDomain.at(MODULE_ATTRIBUTES, 8), identity, "attributes"),
                "TDX module",
                "unknown",
                "one that the TCB info lists");
        return major == 0
                ? Optional.empty()
                : Optional.of(status(
                        "TDX module", identity, level -> reaches(trustDomain.u8(MODULE_MINOR), level.path("isvsvn"))));
    }

    static String ofQuotingEnclave(JsonNode identity, Bytes report) {
        Refusal.unless(
                report.at(SIGNER, 32)
                                .hex()
                                .equalsIgnoreCase(identity.path("mrsigner").asText())
                        && report.u16(PRODUCT) == identity.path("isvprodid").asInt(-1)
                        && matches(report.at(MISC_SELECT, 4).reversed(), identity, "miscselect")
                        && matches(report.at(ATTRIBUTES, 16), identity, "attributes"),
                "quoting enclave",
                "unknown",
                "the one that the QE identity describes");
        return status("quoting enclave", identity, level -> reaches(report.u16(VERSION), level.path("isvsvn")));
    }

    private static String status(String name, JsonNode owner, Predicate<JsonNode> reached) {
        for (JsonNode level : owner.path("tcbLevels")) {
            if (reached.test(level.path("tcb"))) {
                return level.path("tcbStatus").asText();
            }
        }
        throw new Refusal("TCB of the " + name, "below every level that Intel lists", "an update");
    }

    private static boolean reaches(int version, JsonNode least) {
        return least.isInt() && version >= least.intValue();
    }

    private static boolean matches(Bytes value, JsonNode identity, String name) {
        String wanted = identity.path(name).asText();
        String mask = identity.path(name + "Mask").asText();
        return Stream.of(wanted, mask).allMatch(hex -> hex.matches("\\p{XDigit}{" + 2 * value.size() + "}"))
                && value.number().and(new BigInteger(mask, 16)).equals(new BigInteger(wanted, 16));
    }
}
