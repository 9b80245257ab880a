/**
 * Servers, agents and clients share these rules about the API's messages, such as {@link io.surestate.api.ErrorCodes
 * error codes} and {@link io.surestate.api.Names name validation}. Programs get them with the Java client, so a
 * released public class stays in this package. A new one goes into a package below it.
 */
@NullMarked
package io.surestate.api;

import org.jspecify.annotations.NullMarked;
