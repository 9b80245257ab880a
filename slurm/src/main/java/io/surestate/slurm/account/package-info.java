/** Shows tenants as accounts and job classes as QOS, for sacctmgr and sshare. */
@NullMarked
package io.surestate.slurm.account;

import org.jspecify.annotations.NullMarked;
