package io.surestate.slurm.migrate;

import io.surestate.api.limits.JobClassLimits;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobClass;
import io.surestate.command.CliException;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Holds the files of a Slurm site. Pure.
 *
 * @param accounts come from {@code sacctmgr dump}
 * @param shares come from {@code sshare}, and need the accounts
 */
record SlurmSite(
        HardwareSource slurmConf,
        Optional<HardwareSource> accounts,
        Optional<HardwareSource> qosTable,
        Optional<HardwareSource> shares) {
    /**
     * Holds the converted objects, and the findings about what was not carried over.
     *
     * @param resources are ordered so that each follows those that it needs
     * @param agentFiles has keys for the configuration of each node's agent, by the file's path
     */
    record Converted(List<ConfigResource> resources, SortedMap<String, String> agentFiles, List<Finding> findings) {}

    Converted convert(long nowMillis) {
        List<Finding> findings = new ArrayList<>();
        List<ConfigResource> resources = new ArrayList<>();
        SlurmConfFile conf = new SlurmConfFile(slurmConf, findings);
        ClusterQueueSettings settings = ClusterSettings.take(conf);
        resources.add(ConfigResource.newBuilder().setQueuesettings(settings).build());
        Optional<Association> root = accounts.map(dump -> AccountDump.read(dump, findings));

        QosImport qos = new QosImport(conf, qosTable, findings);
        if (root.isPresent() && qosTable.isPresent()) {
            new QosAccess(root.get(), qos.classes()).apply(conf.enforces("qos"));
        }
        List<JobClass> classes = new ArrayList<>(new PartitionImport(conf, qos.classes(), root).classes());
        qos.classes().values().forEach(one -> classes.add(one.build()));
        if (classes.size() > JobClassLimits.CLASSES_MAX) {
            throw CliException.usage("partitions and QOS: " + classes.size() + " (expected: at most "
                    + JobClassLimits.CLASSES_MAX + ")");
        }
        classes.forEach(one ->
                resources.add(ConfigResource.newBuilder().setJobclass(one).build()));
        qos.reportRest();

        root.ifPresent(top -> {
            TenantImport tenants = new TenantImport(
                    conf,
                    top,
                    shares.map(table -> UsageImport.read(table, top, settings.getHalfLifeMillis(), nowMillis, findings))
                            .orElse(Map.of()));
            tenants.tenants()
                    .forEach(one -> resources.add(
                            ConfigResource.newBuilder().setTenant(one).build()));
            tenants.users()
                    .forEach(one -> resources.add(
                            ConfigResource.newBuilder().setUser(one).build()));
            tenants.reportRest();
        });
        SortedMap<String, String> agentFiles = new NodeImport(conf).files();
        ClusterSettings.reportRest(conf);
        if (conf.peek("accountingstoragetype").endsWith("slurmdbd")) {
            reportDatabase(conf.entry(conf.file(), "cluster"));
        }
        return new Converted(resources, agentFiles, findings);
    }

    /** Lists what Slurm keeps outside the files that were given. */
    private void reportDatabase(Entry cluster) {
        if (accounts.isEmpty() || qosTable.isEmpty()) {
            cluster.report(
                    accounts.isEmpty() ? "--accounts" : "--qos",
                    "missing",
                    "The limits in Slurm's database are not read. Import again with --accounts and --qos.");
        }
        cluster.report(
                "resources",
                "...",
                "The files lack reservations and remote licenses. If scontrol show reservation or sacctmgr show resource lists any,"
                        + " use ssctl reservation create or ssctl consumables set.");
    }
}
