package io.surestate.slurm.node;

import io.surestate.api.v1.CountableUse;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.slurm.format.SlurmJson;
import java.util.List;

/** Presents a consumable resource of the cluster whose name begins with {@code licenses/} as Slurm's license. Pure. */
public record License(CountableUse use) {

    private static final String PREFIX = "licenses/";

    public static List<License> all(GetStatusResponse status) {
        return status.getCountablesList().stream()
                .filter(use -> use.getName().startsWith(PREFIX))
                .map(License::new)
                .toList();
    }

    public String name() {
        return use.getName().substring(PREFIX.length());
    }

    public List<String> lines() {
        return List.of(
                "LicenseName=" + name(),
                "Total=" + use.getTotal() + " Used=" + use.getHeld() + " Free=" + use.getFree()
                        + " Reserved=0 Remote=no");
    }

    public SlurmJson json() {
        return new SlurmJson()
                .put("LicenseName", name())
                .put("Total", use.getTotal())
                .put("Used", use.getHeld())
                .put("Free", use.getFree())
                .put("Remote", false)
                .put("Reserved", 0);
    }
}
