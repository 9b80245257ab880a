/** This package has the commands that start, show and steer rolling maintenances. */
@NullMarked
package io.surestate.cli.maintenance;

import org.jspecify.annotations.NullMarked;
