package io.surestate.cli.simulate;

import io.surestate.api.Names;
import io.surestate.cli.local.FakeNodesOption;
import io.surestate.command.CliException;
import io.surestate.command.input.HardwareFile;
import io.surestate.manifest.hardware.Hardware;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.sim.nodes.GangCluster;
import io.surestate.sim.nodes.GangForm;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options for the simulated nodes and topology constraints. */
final class ClusterOptions {
    private static final String NODES = "nodes";

    @Option(
            names = "--cluster",
            paramLabel = "FORM:FILE",
            description =
                    "Nodes to simulate. openb: openb:NODES.csv. philly, gavel: nodes:FILE, in the format of 'ssctl node register -f', instead of "
                            + "--procs: gangs are placed on them. sacct: slurm:FILE, a slurm.conf.")
    private String cluster = "";

    @Option(
            names = FakeNodesOption.NAME,
            paramLabel = "NxD",
            description =
                    "philly, gavel: place gangs on the simulated nodes of ssctl dev, instead of --cluster or --procs. "
                            + FakeNodesOption.FORMS)
    private String fakeNodes = "";

    @Option(
            names = "--pack",
            paramLabel = "LEVEL",
            description =
                    "philly, gavel on nodes: prefer to pack each gang into one domain of this level, such as supernode.")
    private String pack = "";

    @Option(
            names = "--required",
            description =
                    "With --pack: a gang that can fit in one domain waits until a domain has enough free capacity.")
    private boolean required;

    /** Whether nodes are named. */
    boolean given() {
        return !cluster.isEmpty() || !fakeNodes.isEmpty();
    }

    /** Returns the option that names the nodes. */
    String option() {
        return fakeNodes.isEmpty() ? "--cluster" : FakeNodesOption.NAME;
    }

    /** The node list of an experiment with pods. */
    TraceFile openb() {
        if (cluster.isEmpty()) {
            throw CliException.usage("--cluster: missing (expected: openb:NODES.csv)");
        }
        return TraceFile.of("--cluster", cluster, List.of(TraceFile.OPENB));
    }

    /** The nodes of a Slurm site. */
    TraceFile slurmConf() {
        if (cluster.isEmpty()) {
            throw CliException.usage("--cluster: missing (expected: slurm:FILE, the site's slurm.conf)");
        }
        return TraceFile.of("--cluster", cluster, List.of("slurm"));
    }

    /** Where gangs are placed; empty = nodes do not matter. */
    Optional<GangSetup> gangSetup(InputStream in) {
        if (!fakeNodes.isEmpty()) {
            if (!cluster.isEmpty()) {
                throw CliException.usage("--fake-nodes: given with --cluster (expected: one of them)");
            }
            return Optional.of(gangSetup(
                    fakeNodes, GangCluster.of(FakeNodesOption.parse(fakeNodes).all())));
        }
        if (cluster.isEmpty()) {
            if (!pack.isEmpty() || required) {
                throw CliException.usage("--pack, --required: given without nodes (expected: --cluster nodes:FILE)");
            }
            return Optional.empty();
        }
        TraceFile file = TraceFile.of("--cluster", cluster, List.of(NODES));
        Hardware read = new HardwareFile(file.file().toString(), HardwareFormat.SURESTATE, "", "").read(in);
        return Optional.of(gangSetup(cluster, GangCluster.of(read.nodes())));
    }

    /** Free accelerators of a copy of a running cluster. */
    GangSetup gangSetup(WhatIfSimulation simulation) {
        return gangSetup("the cluster", GangCluster.of(simulation.cluster()));
    }

    private GangSetup gangSetup(String source, GangCluster nodes) {
        if (nodes.total() == 0) {
            throw CliException.refused(
                    "INVALID_ARGUMENT: " + source + ": no free accelerator (expected: at least one)");
        }
        if (!pack.isEmpty() && !nodes.levels().contains(pack)) {
            throw CliException.usage(Names.message(
                    "--pack",
                    pack,
                    nodes.levels().isEmpty()
                            ? "left out, the nodes name no domains"
                            : "a known topology level: " + String.join(", ", nodes.levels())));
        }
        if (required && pack.isEmpty()) {
            throw CliException.usage("--required: given alone (expected: with --pack)");
        }
        return new GangSetup(nodes, new GangForm(pack, required));
    }

    /** Records the given options for validation. */
    void note(OptionValidator uses) {
        uses.note(
                        "--cluster",
                        !cluster.isEmpty(),
                        List.of(TraceFile.OPENB, TraceFile.PHILLY, TraceFile.GAVEL, TraceFile.SACCT))
                .note(FakeNodesOption.NAME, !fakeNodes.isEmpty(), TraceFile.GANG_FORMATS)
                .note("--pack", !pack.isEmpty(), TraceFile.GANG_FORMATS)
                .note("--required", required, TraceFile.GANG_FORMATS);
    }
}
