/** The secrets of tenants: their API, their encryption, and what agents get of them. */
@NullMarked
package io.surestate.server.subsystem.secret;

import org.jspecify.annotations.NullMarked;
