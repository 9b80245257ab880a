/** The program {@code surestate-login}, which gives the accounts of a login host their tokens. */
@NullMarked
package io.surestate.cli.login;

import org.jspecify.annotations.NullMarked;
