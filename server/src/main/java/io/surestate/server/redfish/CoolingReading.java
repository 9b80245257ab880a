package io.surestate.server.redfish;

import java.util.Optional;

/**
 * What a cooling unit reports.
 *
 * @param fault the leak or lost flow, if any
 * @param detectsLeaks whether a leak detector is installed
 */
public record CoolingReading(Optional<String> fault, boolean detectsLeaks) {}
