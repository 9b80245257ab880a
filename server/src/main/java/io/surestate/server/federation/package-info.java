/** What the rest of the server knows of peer regions: their connections and tokens, and the jobs that run there. */
@NullMarked
package io.surestate.server.federation;

import org.jspecify.annotations.NullMarked;
