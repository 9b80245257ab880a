@NullMarked
package io.surestate.agent.handover;

import org.jspecify.annotations.NullMarked;
