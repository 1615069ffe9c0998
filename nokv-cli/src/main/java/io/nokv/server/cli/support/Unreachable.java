package io.nokv.server.cli.support;

import java.net.UnknownHostException;

/** Says why a server did not answer, in the words of who typed its address. */
public final class Unreachable {
    private Unreachable() {}

    /** @param port what listens where, as in {@code a server has HTTP on port 9101 unless configured} */
    public static CommandFailure failure(HostPort address, Throwable failure, String port) {
        return new CommandFailure(ExitCode.UNAVAILABLE, "the server at " + address + " cannot be reached: "
                + reason(address, failure, port));
    }

    private static String reason(HostPort address, Throwable failure, String port) {
        StringBuilder all = new StringBuilder();
        Throwable last = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            all.append(cause).append('\n');
            last = cause;
        }
        String text = all.toString();
        if (last instanceof UnknownHostException || text.contains("UnresolvedAddress")
                || text.contains("Unable to resolve")) {
            return "unknown host " + address.host();
        }
        if (text.contains("ConnectException") || text.contains("Connection refused")) {
            return "connection refused; " + port;
        }
        if (text.contains("not an SSL/TLS record") || text.contains("Unsupported or unrecognized SSL message")) {
            return "it does not use TLS; omit --sslmode and --sslrootcert";
        }
        if (text.contains("unable to find valid certification path")) {
            return "its certificate is signed by an unknown certificate authority; "
                    + "pass the CA certificate with --sslrootcert, or run nokv login";
        }
        if (text.contains("First received frame was not SETTINGS") || text.contains("parsing HTTP/1.1 status line")) {
            return "the port uses a different protocol; " + port;
        }
        return last.getMessage() == null ? last.toString() : last.getMessage();
    }
}
