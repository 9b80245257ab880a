/** Tests of the commands for declarative objects. */
@NullMarked
package io.surestate.cli.resource;

import org.jspecify.annotations.NullMarked;
