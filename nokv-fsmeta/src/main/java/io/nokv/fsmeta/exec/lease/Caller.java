package io.nokv.fsmeta.exec.lease;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.CallContext;

/**
 * The holder that a call names, and the user who makes the call.
 *
 * @param holder 0 for a client without leases
 */
record Caller(long holder, long owner) {
    /** Returns the user of the current call, with a holder. */
    static Caller current(long holder) {
        return new Caller(holder, CallContext.current().actorId());
    }

    ByteWriter write(ByteWriter out) {
        return out.varint(holder).varint(owner);
    }

    static Caller read(ByteReader in) {
        return new Caller(in.varint(), in.varint());
    }
}
