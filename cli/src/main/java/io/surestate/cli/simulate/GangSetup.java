package io.surestate.cli.simulate;

import io.surestate.api.Words;
import io.surestate.api.v1.DeviceKind;
import io.surestate.sim.nodes.GangCluster;
import io.surestate.sim.nodes.GangForm;
import java.util.ArrayList;
import java.util.List;

/** The nodes and topology constraints for simulated gang placement. Immutable. */
record GangSetup(GangCluster cluster, GangForm form) {
    int total() {
        return cluster.total();
    }

    int widest() {
        return GangForm.widest(cluster);
    }

    /** Lists the assumptions that fill gaps in the trace. */
    List<String> assumptions() {
        List<String> notes = new ArrayList<>();
        if (cluster.kind() != DeviceKind.DEVICE_KIND_GPU) {
            notes.add("the GPUs of the trace are the " + Words.kind(cluster.kind()) + "s of the nodes");
        }
        notes.add("each GPU of a job is a task of its gang, which asks for nothing else");
        if (cluster.held() > 0) {
            notes.add(cluster.held() + " current allocations are kept for the whole replay; pending jobs are left out");
        }
        return notes;
    }
}
