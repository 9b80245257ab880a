package io.surestate.server.provider;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.daemon.Hook;
import io.surestate.manifest.hardware.HostList;
import io.surestate.server.redfish.RedfishClient;
import io.surestate.server.redfish.RedfishTrust;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A provider that node pools can name. It has exactly one of {@code program}, {@code resumeProgram}, {@code ipmi},
 * {@code redfish} and {@code simulated}. All paths are absolute.
 *
 * @param name What a pool's {@code provider} says; a DNS subdomain. Required.
 * @param program A program that speaks the JSON protocol. Default: none.
 * @param resumeProgram Slurm's ResumeProgram. Default: none.
 * @param suspendProgram Slurm's SuspendProgram, with {@code resumeProgram}. Default: none.
 * @param suspendTimeout How long after {@code suspendProgram} a node counts as off; 0s to 1h. Default: {@code 30s}.
 * @param ipmi The BMC of each node as {@code host} or {@code host:port}, by host list. NODE in an address stands for
 *     the node's name. Default: none.
 * @param redfish The URL of each node's ComputerSystem, in the same way. Default: none.
 * @param user Account on the BMCs, with {@code ipmi} or {@code redfish}. Default: none.
 * @param passwordFile File with that account's password. Default: none.
 * @param cipherSuite IPMI cipher suite, 1 to 17. Default: the choice of {@code ipmitool}.
 * @param ca Certificates to trust for Redfish. Default: those of the system.
 * @param fingerprints Instead of {@code ca}: the SHA-256 of each certificate that a Redfish BMC may present, as 64
 *     hexadecimal digits with or without colons. Its names and dates are not checked. Default: none.
 * @param simulated The directory {@code power} in the {@code dataDir} of an agent with {@code fakeNodes}. Default: none.
 * @param timeLimit Of one call; 1s to 1h. Default: {@code 1m}.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ProviderConfig(
        @Nullable String name,
        @Nullable Path program,
        @Nullable Path resumeProgram,
        @Nullable Path suspendProgram,
        @Nullable Duration suspendTimeout,
        @Nullable Map<String, String> ipmi,
        @Nullable Map<String, String> redfish,
        @Nullable String user,
        @Nullable Path passwordFile,
        @Nullable Integer cipherSuite,
        @Nullable Path ca,
        @Nullable List<String> fingerprints,
        @Nullable Path simulated,
        @Nullable Duration timeLimit) {
    private static final Duration TIME_LIMIT_DEFAULT = Duration.ofMinutes(1);
    private static final Duration SUSPEND_TIMEOUT_DEFAULT = Duration.ofSeconds(30);
    private static final Duration BMC_TIME_LIMIT = Duration.ofSeconds(15);
    private static final long HOUR_MILLIS = 3_600_000;
    private static final int CIPHER_SUITE_MAX = 17;

    public ProviderConfig {
        require(Names.subdomainProblem("poolProviders.name", name == null ? "" : name));
        String at = "poolProviders." + name;
        if (Stream.of(program, resumeProgram, ipmi, redfish, simulated)
                        .filter(Objects::nonNull)
                        .count()
                != 1) {
            throw new IllegalArgumentException(
                    at + ": none or several kinds (expected: one of program, resumeProgram, ipmi, redfish, simulated)");
        }
        if ((resumeProgram == null) != (suspendProgram == null)) {
            throw new IllegalArgumentException(at + ": only one of resumeProgram and suspendProgram (expected: both)");
        }
        if ((user == null) != (passwordFile == null) || (ipmi != null && user == null)) {
            throw new IllegalArgumentException(at + ": user or passwordFile is absent (expected: both)");
        }
        require(Stream.of(program, resumeProgram, suspendProgram, passwordFile, ca, simulated)
                .filter(path -> path != null && !path.isAbsolute())
                .findFirst()
                .map(path -> Names.message(at, String.valueOf(path), "an absolute path")));
        timeLimit = timeLimit == null ? TIME_LIMIT_DEFAULT : timeLimit;
        require(Ranges.durationProblem(at + ".timeLimit", timeLimit.toMillis(), 1_000, HOUR_MILLIS));
        if (suspendTimeout != null) {
            require(Ranges.durationProblem(at + ".suspendTimeout", suspendTimeout.toMillis(), 0, HOUR_MILLIS));
        }
        if (cipherSuite != null) {
            require(Ranges.problem(at + ".cipherSuite", cipherSuite, 1, CIPHER_SUITE_MAX));
        }
        check(at + ".ipmi", ipmi, IpmiSwitch::isAddress, "host or host:port");
        check(at + ".redfish", redfish, RedfishSwitch::isAddress, "such as https://NODE-bmc/redfish/v1/Systems/1");
        require(new RedfishTrust(ca, fingerprints).problem(at, byNode(redfish).values()));
    }

    private static void check(
            String field, @Nullable Map<String, String> bmcs, Predicate<String> valid, String expected) {
        // The message leaves the address out, since a malformed URL may hold a password.
        require(byNode(bmcs).entrySet().stream()
                .filter(bmc -> !valid.test(bmc.getValue()))
                .findFirst()
                .map(bmc -> field + ": a malformed address of " + bmc.getKey() + " (expected: " + expected + ")"));
    }

    private static Map<String, String> byNode(@Nullable Map<String, String> bmcs) {
        Map<String, String> addresses = new TreeMap<>();
        if (bmcs != null) {
            bmcs.forEach((hosts, address) -> HostList.expand(hosts)
                    .forEach(node -> addresses.put(
                            node, Objects.requireNonNullElse(address, "").replace("NODE", node))));
        }
        return addresses;
    }

    /** The first of these nodes for which it has no BMC. So a name that comes over the API never becomes an address. */
    public Optional<String> unknownNode(List<String> nodes) {
        Map<String, String> bmcs = byNode(ipmi != null ? ipmi : redfish);
        return nodes.stream()
                .filter(node -> (ipmi != null || redfish != null) && !bmcs.containsKey(node))
                .findFirst();
    }

    /** Of one call. */
    public Duration limit() {
        return Objects.requireNonNull(timeLimit);
    }

    /**
     * Starts nothing until it is called.
     *
     * @param threads for the machines of one call
     */
    public PoolProvider open(ExecutorService threads, LongSupplier monotonicNanos) {
        if (program != null) {
            return new ProgramProvider(new Hook(program, limit()));
        }
        if (resumeProgram != null && suspendProgram != null) {
            Duration offAfter = Objects.requireNonNullElse(suspendTimeout, SUSPEND_TIMEOUT_DEFAULT);
            return new SlurmProvider(resumeProgram, suspendProgram, offAfter, limit(), monotonicNanos);
        }
        return new PowerProvider(power(), threads, limit());
    }

    private PowerSwitch power() {
        if (simulated != null) {
            return new SimulatedSwitch(simulated);
        }
        String account = Objects.requireNonNullElse(user, "");
        if (ipmi != null && passwordFile != null) {
            return new IpmiSwitch(
                    byNode(ipmi), account, passwordFile, Objects.requireNonNullElse(cipherSuite, 0), BMC_TIME_LIMIT);
        }
        return new RedfishSwitch(
                byNode(redfish),
                service -> new RedfishClient(
                        service,
                        account,
                        Optional.ofNullable(passwordFile),
                        new RedfishTrust(ca, fingerprints),
                        BMC_TIME_LIMIT));
    }

    private static void require(Optional<String> problem) {
        problem.ifPresent(message -> {
            throw new IllegalArgumentException(message);
        });
    }
}
