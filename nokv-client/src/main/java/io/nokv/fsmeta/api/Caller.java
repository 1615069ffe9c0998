package io.nokv.fsmeta.api;

/**
 * What a connection and a request tell of who sends it.
 *
 * @param confidential whether nobody can listen: the connection has TLS or does not leave the machine
 * @param certified the common name in the certificate that the client showed and an authority of ours signed; else null
 * @param authorization the field of this name in HTTP's or gRPC's headers; else null
 * @param address the client's IP address, for the log
 */
public record Caller(boolean confidential, String certified, String authorization, String address) {
    /** Creates a caller whose address is unknown. */
    public Caller(boolean confidential, String certified, String authorization) {
        this(confidential, certified, authorization, "unknown");
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "caller" + (certified == null ? "" : " " + certified);
    }
}
