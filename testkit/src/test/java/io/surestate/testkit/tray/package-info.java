/** Runs real agents on stand-ins of whole NVL72 compute trays. */
package io.surestate.testkit.tray;
