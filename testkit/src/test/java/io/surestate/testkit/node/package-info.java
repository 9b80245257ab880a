/** Tasks and devices on real agents. */
package io.surestate.testkit.node;
