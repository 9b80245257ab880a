package io.surestate.server.metrics;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/** Counts and times calls by method. It runs before access control, so that denied calls count. Thread-safe. */
public final class RequestMetrics implements ServerInterceptor {
    private final Meters meters;
    private final Map<String, Method> methods = new ConcurrentHashMap<>();

    public RequestMetrics(Meters meters) {
        this.meters = meters;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> descriptor = call.getMethodDescriptor();
        Method method = methods.computeIfAbsent(descriptor.getFullMethodName(), first -> new Method(descriptor));
        MeasuredCall<Q, R> measured = new MeasuredCall<>(call, method);
        return new SimpleForwardingServerCallListener<>(next.startCall(measured, headers)) {
            @Override
            public void onCancel() {
                measured.finish(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    private final class Method {
        private final String name;
        private final LongConsumer duration;
        private final Map<Status.Code, Runnable> counters = new ConcurrentHashMap<>();

        Method(MethodDescriptor<?, ?> method) {
            name = method.getFullMethodName()
                    .substring(method.getFullMethodName().lastIndexOf('.') + 1);
            duration = method.getType() == MethodDescriptor.MethodType.UNARY
                    ? meters.histogram(Metric.REQUEST_DURATION, name)
                    : nanos -> {};
        }

        void record(Status.Code code, long nanos) {
            counters.computeIfAbsent(code, first -> meters.counter(Metric.REQUESTS, name, code.name()))
                    .run();
            duration.accept(nanos);
        }
    }

    private static final class MeasuredCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Method method;
        private final long startNanos = System.nanoTime();
        private final AtomicBoolean finished = new AtomicBoolean();

        MeasuredCall(ServerCall<Q, R> call, Method method) {
            super(call);
            this.method = method;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            finish(status.getCode());
            super.close(status, trailers);
        }

        void finish(Status.Code code) {
            if (finished.compareAndSet(false, true)) {
                method.record(code, System.nanoTime() - startNanos);
            }
        }
    }
}
