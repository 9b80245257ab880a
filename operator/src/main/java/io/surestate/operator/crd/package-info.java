/** The custom resources, and how their status is written. */
@NullMarked
package io.surestate.operator.crd;

import org.jspecify.annotations.NullMarked;
