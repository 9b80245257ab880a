/** Programs that show how Surestate is embedded; the manual links them, and the distribution includes them. */
@NullMarked
package io.surestate.testkit.example;

import org.jspecify.annotations.NullMarked;
