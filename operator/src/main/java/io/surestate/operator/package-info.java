/** The Kubernetes operator. It uses only the public API of a cluster. */
@NullMarked
package io.surestate.operator;

import org.jspecify.annotations.NullMarked;
