/** Surestate beside etcd and Kubernetes. */
@NullMarked
package io.surestate.bench.compare;

import org.jspecify.annotations.NullMarked;
