package io.nokv.base.release;

/** The release of this code, and the oldest release whose clients and servers it works with. */
public final class ProductRelease {
    public static final String CURRENT = "0.10.0";
    public static final String OLDEST_PEER = "0.9.0";
    /** The header in which clients and servers state their release, over HTTP and gRPC. Release 0.9.0 omits it. */
    public static final String HEADER = "nokv-release";

    private ProductRelease() {}

    /** Returns the message with which a client rejects a server. */
    public static String serverTooOld(String server) {
        return server + " is too old for this client (" + CURRENT + "), which needs NoKV " + OLDEST_PEER
                + " or later; upgrade the server, or use the client of its release";
    }

    /** Returns the message with which a server rejects a client. */
    public static String clientTooOld(String client) {
        return client + " is too old for this server (" + CURRENT + "); upgrade it to NoKV " + OLDEST_PEER
                + " or later";
    }
}
