package io.surestate.api;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.RequestsGrpc;
import io.surestate.api.v1.StreamedCommand;
import io.surestate.api.v1.StreamedResult;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A unary method that the stream of commands carries, with the fields of its request and its response.
 *
 * @param number of both fields
 */
public record StreamedMethod<Q extends Message, R extends Message>(
        MethodDescriptor<Q, R> method,
        int number,
        BiFunction<StreamedCommand.Builder, Q, StreamedCommand.Builder> setRequest,
        Function<StreamedCommand, Q> getRequest,
        BiFunction<StreamedResult.Builder, R, StreamedResult.Builder> setResponse,
        Function<StreamedResult, R> getResponse) {

    /** All of them. */
    public static final List<StreamedMethod<?, ?>> ALL = List.of(
            new StreamedMethod<>(
                    LedgerGrpc.getCommitPlanMethod(),
                    StreamedCommand.COMMIT_PLAN_FIELD_NUMBER,
                    StreamedCommand.Builder::setCommitPlan,
                    StreamedCommand::getCommitPlan,
                    StreamedResult.Builder::setCommitPlan,
                    StreamedResult::getCommitPlan),
            new StreamedMethod<>(
                    LedgerGrpc.getHoldPlanMethod(),
                    StreamedCommand.HOLD_PLAN_FIELD_NUMBER,
                    StreamedCommand.Builder::setHoldPlan,
                    StreamedCommand::getHoldPlan,
                    StreamedResult.Builder::setHoldPlan,
                    StreamedResult::getHoldPlan),
            new StreamedMethod<>(
                    LedgerGrpc.getConfirmHoldMethod(),
                    StreamedCommand.CONFIRM_HOLD_FIELD_NUMBER,
                    StreamedCommand.Builder::setConfirmHold,
                    StreamedCommand::getConfirmHold,
                    StreamedResult.Builder::setConfirmHold,
                    StreamedResult::getConfirmHold),
            new StreamedMethod<>(
                    LedgerGrpc.getReleaseHoldMethod(),
                    StreamedCommand.RELEASE_HOLD_FIELD_NUMBER,
                    StreamedCommand.Builder::setReleaseHold,
                    StreamedCommand::getReleaseHold,
                    StreamedResult.Builder::setReleaseHold,
                    StreamedResult::getReleaseHold),
            new StreamedMethod<>(
                    LedgerGrpc.getReleaseAllocationsMethod(),
                    StreamedCommand.RELEASE_ALLOCATIONS_FIELD_NUMBER,
                    StreamedCommand.Builder::setReleaseAllocations,
                    StreamedCommand::getReleaseAllocations,
                    StreamedResult.Builder::setReleaseAllocations,
                    StreamedResult::getReleaseAllocations),
            new StreamedMethod<>(
                    JobsGrpc.getSubmitJobMethod(),
                    StreamedCommand.SUBMIT_JOB_FIELD_NUMBER,
                    StreamedCommand.Builder::setSubmitJob,
                    StreamedCommand::getSubmitJob,
                    StreamedResult.Builder::setSubmitJob,
                    StreamedResult::getSubmitJob),
            new StreamedMethod<>(
                    JobsGrpc.getCancelJobMethod(),
                    StreamedCommand.CANCEL_JOB_FIELD_NUMBER,
                    StreamedCommand.Builder::setCancelJob,
                    StreamedCommand::getCancelJob,
                    StreamedResult.Builder::setCancelJob,
                    StreamedResult::getCancelJob),
            new StreamedMethod<>(
                    JobsGrpc.getSetPendingReasonMethod(),
                    StreamedCommand.SET_PENDING_REASON_FIELD_NUMBER,
                    StreamedCommand.Builder::setSetPendingReason,
                    StreamedCommand::getSetPendingReason,
                    StreamedResult.Builder::setSetPendingReason,
                    StreamedResult::getSetPendingReason),
            new StreamedMethod<>(
                    RequestsGrpc.getAcknowledgeOutcomesMethod(),
                    StreamedCommand.ACKNOWLEDGE_OUTCOMES_FIELD_NUMBER,
                    StreamedCommand.Builder::setAcknowledgeOutcomes,
                    StreamedCommand::getAcknowledgeOutcomes,
                    StreamedResult.Builder::setAcknowledgeOutcomes,
                    StreamedResult::getAcknowledgeOutcomes));

    /** Empty if the stream does not carry the method. */
    @SuppressWarnings("unchecked") // The same descriptor has the same types.
    public static <Q extends Message, R extends Message> Optional<StreamedMethod<Q, R>> of(
            MethodDescriptor<?, ?> method) {
        for (StreamedMethod<?, ?> streamed : ALL) {
            if (streamed.method.equals(method)) {
                return Optional.of((StreamedMethod<Q, R>) streamed);
            }
        }
        return Optional.empty();
    }
}
