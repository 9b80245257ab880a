/** Pulls images from registries with skopeo, into the node's image cache. */
@NullMarked
package io.surestate.agent.registry;

import org.jspecify.annotations.NullMarked;
