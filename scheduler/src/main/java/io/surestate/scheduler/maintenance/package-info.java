/** This package decides the steps of a rolling maintenance. The leader and replays run the same code. */
@NullMarked
package io.surestate.scheduler.maintenance;

import org.jspecify.annotations.NullMarked;
