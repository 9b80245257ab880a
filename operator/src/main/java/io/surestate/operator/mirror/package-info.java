/** Mirrors jobs, secrets and the objects of resource kinds from custom resources into a cluster. */
@NullMarked
package io.surestate.operator.mirror;

import org.jspecify.annotations.NullMarked;
