/** The data directory: its owner, the first start, restore and repair. */
@NullMarked
package io.surestate.server.datadir;

import org.jspecify.annotations.NullMarked;
