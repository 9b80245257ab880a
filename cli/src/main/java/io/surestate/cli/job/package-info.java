/** Lists and shows jobs. The subpackages submit, follow and change them. */
@NullMarked
package io.surestate.cli.job;

import org.jspecify.annotations.NullMarked;
