/** Removes from replies what a member may not read of the work of others. */
@NullMarked
package io.surestate.server.access.privacy;

import org.jspecify.annotations.NullMarked;
