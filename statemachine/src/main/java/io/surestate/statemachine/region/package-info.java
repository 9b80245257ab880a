/** The commands that send jobs to peer regions and import theirs, and what a restore does to such jobs. */
@NullMarked
package io.surestate.statemachine.region;

import org.jspecify.annotations.NullMarked;
