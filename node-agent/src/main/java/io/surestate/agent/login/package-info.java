/** Lets the commands inside jobs identify themselves by their Unix account. */
@NullMarked
package io.surestate.agent.login;

import org.jspecify.annotations.NullMarked;
