package io.nokv.fsmeta.api;

import java.util.function.LongSupplier;

/**
 * What a connection and a request tell of who sends it.
 *
 * @param confidential whether nobody can listen: the connection has TLS or does not leave the machine
 * @param certified the common name in the certificate that the client showed and an authority of ours signed; else null
 * @param authorization the field of this name in HTTP's or gRPC's headers; else null
 * @param address the client's IP address, for the log
 * @param uid supplies the client's account if it is on the server's machine, and otherwise -1
 */
public record Caller(boolean confidential, String certified, String authorization, String address, LongSupplier uid) {
    /** Creates a caller whose account is unknown. */
    public Caller(boolean confidential, String certified, String authorization, String address) {
        this(confidential, certified, authorization, address, () -> -1);
    }

    /** Creates a caller whose address is unknown. */
    public Caller(boolean confidential, String certified, String authorization) {
        this(confidential, certified, authorization, "unknown");
    }

    /** Returns the same connection with other credentials. */
    public Caller withAuthorization(String header) {
        return new Caller(confidential, certified, header, address, uid);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "caller" + (certified == null ? "" : " " + certified);
    }
}
