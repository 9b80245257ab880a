/** This package has what servers and clients know about rolling maintenances. */
@NullMarked
package io.surestate.api.maintenance;

import org.jspecify.annotations.NullMarked;
