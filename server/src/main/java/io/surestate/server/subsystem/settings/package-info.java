/** The settings that can be changed on a running cluster. */
@NullMarked
package io.surestate.server.subsystem.settings;

import org.jspecify.annotations.NullMarked;
