/** Calls the webhooks of jobs when they start or end. */
@NullMarked
package io.surestate.server.subsystem.webhook;

import org.jspecify.annotations.NullMarked;
