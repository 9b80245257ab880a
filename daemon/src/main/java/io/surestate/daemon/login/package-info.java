/** Gives the Unix accounts of a host their tokens, over a socket. A login host and the agent of a node both run this. */
@NullMarked
package io.surestate.daemon.login;

import org.jspecify.annotations.NullMarked;
