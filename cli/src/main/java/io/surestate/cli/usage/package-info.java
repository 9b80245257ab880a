/** Reports on what tenants, users and jobs have held and used. */
@NullMarked
package io.surestate.cli.usage;

import org.jspecify.annotations.NullMarked;
