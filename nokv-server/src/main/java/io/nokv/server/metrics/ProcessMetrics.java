package io.nokv.server.metrics;

/** The program itself. */
public final class ProcessMetrics {
    private ProcessMetrics() {}

    /** Of this program. */
    public static String version() {
        String version = ProcessMetrics.class.getPackage().getImplementationVersion();
        return version == null ? "unpackaged" : version;
    }

    /** Returns the metrics of a standby, which is not ready by design. */
    public static String standbyText() {
        return text(false)
                + new Exposition().gauge("nokv_standby", "1 while this server is a standby for a PostgreSQL store.", 1);
    }

    /** Returns the metrics of one of several active servers on a PostgreSQL store. */
    public static String activeText(int servers, boolean leads) {
        return new Exposition()
                .gauge("nokv_active_servers", "Number of active servers of the PostgreSQL store.", servers)
                .gauge("nokv_active_leader", "1 if this server is the leader of the active servers.",
                        leads ? 1 : 0)
                .toString();
    }

    /** @param isReady what {@code /readyz} says */
    public static String text(boolean isReady) {
        return new Exposition()
                .metric("nokv_build_info", "gauge", "Always 1. The labels give the NoKV and Java versions.")
                .sample(1, "version", version(), "java", Runtime.version().toString())
                .gauge("nokv_ready", "1 if this server is ready to serve requests.", isReady ? 1 : 0).toString();
    }
}
