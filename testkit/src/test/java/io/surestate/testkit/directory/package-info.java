/** Where tests keep their files. */
@NullMarked
package io.surestate.testkit.directory;

import org.jspecify.annotations.NullMarked;
