/** These checks apply the limits of tenants and classes to a job that is submitted or changed. */
@NullMarked
package io.surestate.statemachine.job.limits;

import org.jspecify.annotations.NullMarked;
