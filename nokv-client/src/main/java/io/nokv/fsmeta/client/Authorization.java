package io.nokv.fsmeta.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.nokv.base.token.TokenFile;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;

/** Names the user with every call, as HTTP does (RFC 7617). */
final class Authorization {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private Authorization() {}

    /** INVALID_ARGUMENT when others could read the password on its way. */
    static ClientInterceptor of(NamespaceClientOptions options) {
        NamespaceClientOptions.Login login = options.login();
        if (options.credentials() instanceof InsecureChannelCredentials
                && !ServerList.hosts(options.host(), options.port()).stream().allMatch(Authorization::isHere)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot send a " + (login.tokenFile() == null ? "password" : "token") + " to " + options.host()
                            + " without TLS; set TLS credentials in the client options");
        }
        if (login.tokenFile() != null) {
            return bearer(login.tokenFile());
        }
        if (login.passwordSource() != null) {
            return new ChangingPassword(login);
        }
        Metadata headers = new Metadata();
        headers.put(KEY, basic(login.user(), login.password()));
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /** A login that reads its password again after a rejection. A password that the server accepts stays in use. Thread-safe. */
    private static final class ChangingPassword implements ClientInterceptor {
        private static final String CHANGED = "the user's password has changed; repeat the call";

        private final NamespaceClientOptions.Login login;
        private volatile String header;

        ChangingPassword(NamespaceClientOptions.Login login) {
            this.login = login;
            this.header = basic(login.user(), login.password());
        }

        /** Reads the source, and returns whether the next call has another password. */
        private synchronized boolean replace(String rejected) {
            String latest = header.equals(rejected) ? login.passwordSource().get() : null;
            if (latest != null) {
                header = basic(login.user(), latest);
            }
            return !header.equals(rejected);
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<Q, R>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    String sent = header;
                    headers.put(KEY, sent);
                    super.start(new SimpleForwardingClientCallListener<R>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            if (status.getCode() == Status.Code.UNAUTHENTICATED && replace(sent)) {
                                // Callers repeat a call that a closing server has not started, and that is true of this one too.
                                super.onClose(WireErrors.status(Reason.CLOSED, CHANGED),
                                        WireErrors.trailers(Reason.CLOSED, CHANGED));
                            } else {
                                super.onClose(status, trailers);
                            }
                        }
                    }, headers);
                }
            };
        }
    }

    private static ClientInterceptor bearer(Path file) {
        TokenFile token;
        try {
            token = TokenFile.open(file);
        } catch (IOException e) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, e.getMessage(), e);
        }
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
                    Channel next) {
                Metadata headers = new Metadata();
                headers.put(KEY, token.authorization());
                return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, options, next);
            }
        };
    }

    private static boolean isHere(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
