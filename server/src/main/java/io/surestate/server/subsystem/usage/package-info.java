/** What jobs use of the resources that they hold. */
@NullMarked
package io.surestate.server.subsystem.usage;

import org.jspecify.annotations.NullMarked;
