/** The configuration file, and the settings that follow from it. */
@NullMarked
package io.surestate.server.config;

import org.jspecify.annotations.NullMarked;
