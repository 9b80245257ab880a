package io.surestate.slurm.batch;

import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the job classes of a cluster. */
public final class JobClassList {
    private JobClassList() {}

    /** Returns the classes by name. There are none if the servers are too old to have any. */
    public static SortedMap<String, JobClass> of(Session session) {
        SortedMap<String, JobClass> classes = new TreeMap<>();
        try {
            session.call(
                            ConfigurationGrpc.getListResourcesMethod(),
                            ListResourcesRequest.newBuilder()
                                    .addKinds("jobclass")
                                    .build())
                    .getResourcesList()
                    .forEach(resource -> classes.put(resource.getJobclass().getName(), resource.getJobclass()));
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_INVALID_ARGUMENT
                    && refused.code() != ErrorCode.ERROR_CODE_UNSUPPORTED) {
                throw refused;
            }
        }
        return classes;
    }
}
