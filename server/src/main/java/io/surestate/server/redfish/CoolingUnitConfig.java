package io.surestate.server.redfish;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.surestate.api.Names;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A cooling unit that power budgets can name.
 *
 * @param name What a budget's {@code coolingUnit} says; a DNS subdomain. Required.
 * @param url Its Redfish resource, such as {@code https://cdu-4/redfish/v1/ThermalEquipment/CDUs/1}. Required.
 * @param user Account for basic authentication. Default: none.
 * @param passwordFile Absolute path of a file with that account's password. Default: none.
 * @param ca Absolute path of the certificates to trust. Default: those of the system.
 * @param fingerprints Instead of {@code ca}: the SHA-256 of each certificate that the unit may present, as 64 hexadecimal
 *     digits with or without colons. Its names and dates are not checked. Default: none.
 * @param minFlow Liters per minute of all secondary connectors, below which the flow counts as lost. Default: {@code 1}.
 */
public record CoolingUnitConfig(
        @Nullable String name,
        @Nullable String url,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String user,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Path passwordFile,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Path ca,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> fingerprints,
        int minFlow) {
    private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

    public CoolingUnitConfig {
        Names.subdomainProblem("coolingUnits.name", name == null ? "" : name).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        if (url == null || !url.matches("https?://[\\w.:\\[\\]-]+/[\\w./:~-]+")) {
            throw new IllegalArgumentException(
                    "coolingUnits.url: absent or malformed (expected: such as https://cdu-4/redfish/v1/ThermalEquipment/CDUs/1)");
        }
        if ((user == null) != (passwordFile == null)) {
            throw new IllegalArgumentException("coolingUnits.user, passwordFile: only one (expected: both or none)");
        }
        if ((passwordFile != null && !passwordFile.isAbsolute()) || (ca != null && !ca.isAbsolute())) {
            throw new IllegalArgumentException(
                    "coolingUnits.passwordFile, ca: a relative path (expected: an absolute one)");
        }
        new RedfishTrust(ca, fingerprints).problem("coolingUnits", List.of(url)).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        if (minFlow < 0) {
            throw new IllegalArgumentException("coolingUnits.minFlow: " + minFlow + " (expected: at least 1)");
        }
        minFlow = Math.max(1, minFlow);
    }

    /** A reader with a client of its own. */
    public CoolingUnit open() throws IOException {
        URI resource = URI.create(String.valueOf(url));
        return new CoolingUnit(
                new RedfishClient(
                        resource,
                        String.valueOf(user),
                        Optional.ofNullable(passwordFile),
                        new RedfishTrust(ca, fingerprints),
                        TIME_LIMIT),
                resource.getRawPath(),
                minFlow);
    }
}
