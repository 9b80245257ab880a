/** Keeps the hosts of a cluster connected while its servers and certificates change. */
@NullMarked
package io.surestate.server.subsystem.discovery;

import org.jspecify.annotations.NullMarked;
