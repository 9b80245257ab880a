/** A cluster's certificates and tokens, and the operator's connection to it. */
@NullMarked
package io.surestate.operator.access;

import org.jspecify.annotations.NullMarked;
