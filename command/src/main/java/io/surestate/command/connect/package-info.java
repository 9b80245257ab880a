/** Connection options and the session through which commands call the cluster. */
@NullMarked
package io.surestate.command.connect;

import org.jspecify.annotations.NullMarked;
