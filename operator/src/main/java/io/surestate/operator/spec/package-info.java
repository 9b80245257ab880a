/** What a SurestateCluster asks for, and the names of its objects. */
@NullMarked
package io.surestate.operator.spec;

import org.jspecify.annotations.NullMarked;
