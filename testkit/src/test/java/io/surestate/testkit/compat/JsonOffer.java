package io.surestate.testkit.compat;

import static java.util.Map.entry;

import io.surestate.api.v1.Job;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What {@code ssctl ... -o json} prints: a line for each path with its type, from a run of each command that has the flag. */
final class JsonOffer {
    private static final String JOB = "name: x\ngroups: [{name: g, count: 1, command: [\"true\"]}]\n";
    private static final String NODES = """
            nodes:
              - name: t1
                spec: {domains: [{level: rack, name: r1}], devices: [{ordinal: 0, kind: GPU}, {ordinal: 1, kind: GPU}]}
            """;
    private static final String PODS = "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec\np1,1000,1024,1,1000,\n";
    private static final String MACHINES = "sn,cpu_milli,memory_mib,gpu,model\nn1,8000,8192,2,T4\n";
    private static final String TRACE = "num_gpu,submit_time,duration\n2,0,10000\n2,1000,10000\n";

    /** Commands with what they must be given; a name in capitals is a file of {@link #FILES}, and RULES a new directory. */
    private static final Map<String, List<String>> CALLS = Map.ofEntries(
            entry("alloc list", List.of("")),
            entry("apply", List.of("-f OBJECTS")),
            entry("audit", List.of("")),
            entry("backup", List.of("BACKUP")),
            entry("cluster history", List.of("", "--max-age 90d")),
            entry("cluster level", List.of("", "--raise")),
            entry("cluster queue", List.of("")),
            entry("cluster status", List.of("")),
            entry("consumables list", List.of("")),
            entry("countables list", List.of("")),
            entry("delete", List.of("tenant x")),
            entry("diff", List.of("-f OBJECTS")),
            entry("doctor", List.of("")),
            entry("forecast", List.of("")),
            entry("get", List.of("", "tenant x")),
            entry("hold confirm", List.of("x")),
            entry("hold renew", List.of("x --ttl 1m")),
            entry("hold list", List.of("--all")),
            entry("import slurm", List.of("--conf SLURM --into RULES")),
            entry("job events", List.of("x")),
            entry("job explain", List.of("x")),
            entry("job get", List.of("x")),
            entry("job list", List.of("", "-w", "--idle")),
            entry("job run", List.of("-o json -- true")),
            entry("job submit", List.of("-f JOB")),
            entry("job top", List.of("x")),
            entry("ledger history", List.of("x")),
            entry("maintenance status", List.of("", "x")),
            entry("node get", List.of("x")),
            entry("node list", List.of("", "-w")),
            entry("node register", List.of("-f NODES")),
            entry("node test", List.of("x")),
            entry("node top", List.of("")),
            entry("plan commit", List.of("-f PLAN")),
            entry("plan hold", List.of("-f PLAN --ttl 1m")),
            entry("ps", List.of("")),
            entry("queue", List.of("")),
            entry("request get", List.of("x")),
            entry("reservation list", List.of("")),
            entry("rules list", List.of("")),
            entry("run", List.of("-o json -- true")),
            entry("secret list", List.of("")),
            entry("server list", List.of("")),
            entry("service endpoints", List.of("x")),
            entry("service list", List.of("")),
            entry(
                    "simulate",
                    List.of(
                            "--workload philly:TRACE --cluster nodes:NODES --pack rack",
                            "--workload openb:PODS --cluster openb:MACHINES")),
            entry("status", List.of("")),
            entry("tenant get", List.of("x")),
            entry("region list", List.of("")),
            entry("tenant list", List.of("")),
            entry("token create", List.of("x --role viewer")),
            entry("token list", List.of("--all")),
            entry("token revoke", List.of("0123456789abcdef")),
            entry("topology import", List.of("--format surestate NODES --dry-run")),
            entry("topology show", List.of("")),
            entry("units list", List.of("")),
            entry("usage", List.of("", "--by job")),
            entry("watch", List.of("--list")),
            entry("whoami", List.of("")));

    private static final Map<String, String> FILES = Map.of(
            "JOB",
            JOB,
            "NODES",
            NODES,
            "PLAN",
            "scheduler: x\n",
            "PODS",
            PODS,
            "MACHINES",
            MACHINES,
            "TRACE",
            TRACE,
            "OBJECTS",
            "tenant: {name: x}\n",
            "BACKUP",
            "",
            "SLURM",
            "PartitionName=p Nodes=n1\n");

    private JsonOffer() {}

    /** Commands whose output is listed. */
    static Iterable<String> commands() {
        return CALLS.keySet();
    }

    /** Adds every command, as it shows the answers of a server that leaves no field out. */
    static void add(Path directory, Offer offer) {
        FILES.forEach((name, text) -> write(directory.resolve(name), text));
        try (SampleServer server = new SampleServer(SampleServer.servicesBeside(Job.class))) {
            CALLS.forEach((command, ways) -> ways.forEach(way -> {
                String arguments = Stream.concat(FILES.keySet().stream(), Stream.of("RULES"))
                        .reduce(
                                way,
                                (given, file) -> given.replace(
                                        file, directory.resolve(file).toString()));
                add(command, server.address(), arguments, offer);
            }));
        }
    }

    /** Adds what one call shows. */
    static void add(String command, String server, String arguments, Offer offer) {
        String[] words = Stream.of(command, arguments, "-o json")
                .flatMap(part -> Arrays.stream(part.split(" ")))
                .filter(word -> !word.isEmpty())
                .toArray(String[]::new);
        CommandOutput output = CommandOutput.of(server, words);
        if (output.out().isEmpty()) {
            throw new IllegalStateException(String.join(" ", words) + ": " + output.err());
        }
        JsonPaths.of(output.out()).forEach(path -> offer.add("ssctl " + command + ": " + path));
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }
}
