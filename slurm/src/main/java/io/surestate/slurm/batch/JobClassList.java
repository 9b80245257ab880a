package io.surestate.slurm.batch;

import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.command.connect.Session;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the job classes of a cluster. */
public final class JobClassList {
    private JobClassList() {}

    /** Returns the classes by name. */
    public static SortedMap<String, JobClass> of(Session session) {
        SortedMap<String, JobClass> classes = new TreeMap<>();
        session.call(
                        ConfigurationGrpc.getListResourcesMethod(),
                        ListResourcesRequest.newBuilder().addKinds("jobclass").build())
                .getResourcesList()
                .forEach(resource -> classes.put(resource.getJobclass().getName(), resource.getJobclass()));
        return classes;
    }
}
