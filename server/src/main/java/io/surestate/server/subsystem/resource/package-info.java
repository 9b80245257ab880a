/** The API for the objects of all resource kinds. */
@NullMarked
package io.surestate.server.subsystem.resource;

import org.jspecify.annotations.NullMarked;
