package io.surestate.cli.upgrade;

import io.surestate.api.slurm.SlurmEditions;
import io.surestate.api.v1.BackupInfo;
import io.surestate.api.v1.ClusterMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.ZipInputStream;

/** Finds the sites whose strict mode an upgrade would take back to the forms of 0.5.0. */
final class EditionWarning {
    private EditionWarning() {}

    /** @param meta is that of the restored backup */
    static Optional<String> ofBackup(Path backup, ClusterMeta meta) {
        // The first entry of the archive describes it.
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(backup))) {
            zip.getNextEntry();
            return of(BackupInfo.parseFrom(zip).getVersion(), meta);
        } catch (IOException ofLaterFormat) {
            return Optional.empty();
        }
    }

    /**
     * Version 0.6.0 prints the forms of edition 2 at any feature level, whereas later versions take the edition from the level.
     *
     * @param version is that of the servers that run now
     */
    static Optional<String> of(String version, ClusterMeta meta) {
        if (!version.startsWith("0.6.")
                || !meta.getQueueSettings().getStrictSlurm()
                || SlurmEditions.of(meta) != SlurmEditions.FIRST) {
            return Optional.empty();
        }
        return Optional.of("this cluster runs " + version + " in strict Slurm mode at feature level "
                + meta.getFeatureLevel() + ", so the upgrade gives it edition 1, which has the forms of 0.5.0. To keep"
                + " the present forms, run ssctl cluster level --raise before you upgrade the servers.");
    }
}
