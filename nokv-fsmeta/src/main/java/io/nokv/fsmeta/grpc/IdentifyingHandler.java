package io.nokv.fsmeta.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.nokv.base.login.FailedLogins;
import io.nokv.base.system.ClientListener;
import io.nokv.base.system.DescriptorBudget;
import io.nokv.base.system.LocalPeer;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.CommonName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLSession;

/** Finds out whose a call is and hands it to the handler for that user. */
final class IdentifyingHandler<Q, R> implements ServerCallHandler<Q, R> {
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization",
            Metadata.ASCII_STRING_MARSHALLER);

    private static final Attributes.Key<LocalPeer> PEER = Attributes.Key.create("nokv-local-peer");

    private final Authenticator authenticator;
    private final Function<String, ServerCallHandler<Q, R>> handlers;
    private final CallThreads threads;
    private final Failures failures;

    /** @param handlers by user */
    IdentifyingHandler(Authenticator authenticator, Function<String, ServerCallHandler<Q, R>> handlers,
            CallThreads threads, Failures failures) {
        this.authenticator = authenticator;
        this.handlers = handlers;
        this.threads = threads;
        this.failures = failures;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        if (ClientListener.isSurplus(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))) {
            return refuse(call,
                    new NamespaceException(Reason.OVERLOADED, DescriptorBudget.ofProcess().tooManyConnections()));
        }
        Caller caller = caller(call, headers);
        String user;
        try {
            user = authenticator.userAtOnce(caller);
        } catch (NamespaceException e) {
            return refuse(call, e);
        }
        if (user != null) {
            return handlers.apply(user).startCall(call, headers);
        }
        Waiting<Q> waiting = new Waiting<>();
        boolean started = threads.start(() -> {
            ServerCall.Listener<Q> next;
            try {
                next = handlers.apply(authenticator.user(caller)).startCall(call, headers);
            } catch (RuntimeException e) {
                next = refuse(call, e);
            }
            waiting.goOn(next);
        });
        return started
                ? waiting
                : refuse(call, new NamespaceException(Reason.CLOSED,
                        CallThreads.CLOSING));
    }

    private ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, RuntimeException why) {
        Failure failure = failures.of(call.getMethodDescriptor().getBareMethodName(), why);
        call.close(WireErrors.status(failure.reason(), failure.message()), failure.trailers());
        return new ServerCall.Listener<>() {};
    }

    /** Adds what the calls of a connection share. */
    static Attributes.Builder identifiable(Attributes connection) {
        return connection.toBuilder().set(PEER, new LocalPeer(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    private static Caller caller(ServerCall<?, ?> call, Metadata headers) {
        SSLSession tls = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        boolean local = from instanceof InetSocketAddress peer && peer.getAddress().isLoopbackAddress();
        return new Caller(tls != null || local, tls == null ? null : CommonName.of(tls), headers.get(AUTHORIZATION),
                FailedLogins.addressOf(from),
                Objects.<LongSupplier>requireNonNullElse(call.getAttributes().get(PEER), () -> LocalPeer.UNKNOWN));
    }

    /** Keeps what is told of a call until it is known whose it is. */
    private static final class Waiting<Q> extends ServerCall.Listener<Q> {
        private List<Consumer<ServerCall.Listener<Q>>> told = new ArrayList<>();
        private ServerCall.Listener<Q> next;

        private void tell(Consumer<ServerCall.Listener<Q>> event) {
            ServerCall.Listener<Q> listener;
            synchronized (this) {
                listener = next;
                if (listener == null) {
                    told.add(event);
                    return;
                }
            }
            event.accept(listener);
        }

        void goOn(ServerCall.Listener<Q> listener) {
            while (true) {
                List<Consumer<ServerCall.Listener<Q>>> events;
                synchronized (this) {
                    if (told.isEmpty()) {
                        next = listener;
                        return;
                    }
                    events = told;
                    told = new ArrayList<>();
                }
                events.forEach(event -> event.accept(listener));
            }
        }

        @Override
        public void onMessage(Q message) {
            tell(listener -> listener.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            tell(ServerCall.Listener::onHalfClose);
        }

        @Override
        public void onCancel() {
            tell(ServerCall.Listener::onCancel);
        }

        @Override
        public void onComplete() {
            tell(ServerCall.Listener::onComplete);
        }

        @Override
        public void onReady() {
            tell(ServerCall.Listener::onReady);
        }
    }
}
