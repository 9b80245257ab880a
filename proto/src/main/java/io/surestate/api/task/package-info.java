/** These classes read what tasks use and keep on their nodes' file systems. */
@NullMarked
package io.surestate.api.task;

import org.jspecify.annotations.NullMarked;
