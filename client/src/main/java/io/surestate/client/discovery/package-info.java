/** Lets agents and login hosts follow the servers of their cluster. This package is not part of the client's API. */
@NullMarked
package io.surestate.client.discovery;

import org.jspecify.annotations.NullMarked;
