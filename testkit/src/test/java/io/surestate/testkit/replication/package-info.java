/** Clusters whose servers fail, join and recover. */
package io.surestate.testkit.replication;
