package io.surestate.server.access.privacy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.PrivateParts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Decrypts the {@link PrivateParts} of each spec in any reply for its owner and for admins, and withholds them from everybody else, also
 * if they are stored unsealed. So a new RPC can give away neither a variable nor a ciphertext. Thread-safe.
 *
 * @param open decrypts a stored spec
 */
@SuppressWarnings("ReferenceEquality") // Long lists and watches pass through here, and what is unchanged is not copied.
public record SealedReplies(UnaryOperator<JobSpec> open) implements ServerInterceptor {
    private static final NestedFields SPECS =
            new NestedFields(JobSpec.getDescriptor(), WebhookDelivery.getDescriptor());

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Identity caller = Callers.currentOrNobody();
        return next.startCall(new RedactingCall<>(call, reply -> of(reply, caller, "")), headers);
    }

    /** @param owner is the principal of the innermost job, service or version that has the message */
    Message of(Message message, Identity caller, String owner) {
        return switch (message) {
            case JobSpec spec -> of(spec, caller, owner);
            case Job job -> {
                JobSpec spec = of(job.getSpec(), caller, job.getPrincipal());
                yield spec == job.getSpec()
                        ? job
                        : job.toBuilder().setSpec(spec).build();
            }
            case Service service -> withFields(service, caller, service.getPrincipal());
            case ServiceVersion version -> withFields(version, caller, version.getPrincipal());
            case WebhookDelivery call
            when !Authorizer.mayUnseal(caller, call.getOwner(), false) ->
                call.toBuilder().setUrl(PrivateParts.withheldUrl(call.getUrl())).build();
            default -> withFields(message, caller, owner);
        };
    }

    private JobSpec of(JobSpec spec, Identity caller, String owner) {
        return Authorizer.mayUnseal(caller, owner, spec.getTrusted()) ? open.apply(spec) : PrivateParts.withheld(spec);
    }

    private Message withFields(Message message, Identity caller, String owner) {
        Message.Builder changed = null;
        for (FieldDescriptor field : SPECS.in(message)) {
            if (!field.isRepeated() && !message.hasField(field)) {
                continue;
            }
            Object value = message.getField(field);
            Object shown =
                    value instanceof List<?> list ? ofEach(list, caller, owner) : of((Message) value, caller, owner);
            if (shown != value) {
                changed = (changed == null ? message.toBuilder() : changed).setField(field, shown);
            }
        }
        return changed == null ? message : changed.build();
    }

    private List<?> ofEach(List<?> messages, Identity caller, String owner) {
        List<Message> shown = new ArrayList<>(messages.size());
        boolean changed = false;
        for (Object message : messages) {
            shown.add(of((Message) message, caller, owner));
            changed |= shown.getLast() != message;
        }
        return changed ? shown : messages;
    }
}
