/** A client of Redfish services, such as BMCs and cooling units. */
@NullMarked
package io.surestate.server.redfish;

import org.jspecify.annotations.NullMarked;
