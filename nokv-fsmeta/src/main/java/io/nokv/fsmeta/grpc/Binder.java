package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.grpc.wire.Rpc;

/** The registry in which each group of calls, such as {@link ReadCalls}, enters its handlers. */
interface Binder {
    <Q, R> void bind(Rpc<Q, R> rpc, Handler<Q, R> handler);
}
