/** Builds and applies the Kubernetes objects that the operator owns. */
@NullMarked
package io.surestate.operator.kube;

import org.jspecify.annotations.NullMarked;
