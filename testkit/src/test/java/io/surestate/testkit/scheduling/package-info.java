/** The ledger, the queue, pools and regions on real servers. */
package io.surestate.testkit.scheduling;
