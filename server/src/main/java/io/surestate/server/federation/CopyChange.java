package io.surestate.server.federation;

import io.grpc.MethodDescriptor;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.UpdateJobResponse;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * How a change of a job is repeated on its copy in a peer region.
 *
 * @param request for the copy of a job, given the job as it is here after the change; empty if nothing is to be sent
 * @param isUnaffected whether a live copy that refused the request is one that the change does not concern
 */
public record CopyChange<Q>(
        MethodDescriptor<Q, UpdateJobResponse> method,
        BiFunction<Job, RequestHeader, Optional<Q>> request,
        Predicate<GetJobResponse> isUnaffected) {}
