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
                + new Exposition().value(Metric.STANDBY, 1);
    }

    /** Returns the metrics of one of several active servers on a PostgreSQL store. */
    public static String activeText(int servers, boolean leads) {
        return new Exposition()
                .value(Metric.ACTIVE_SERVERS, servers)
                .value(Metric.ACTIVE_LEADER,
                        leads ? 1 : 0)
                .toString();
    }

    /** @param isReady what {@code /readyz} says */
    public static String text(boolean isReady) {
        return new Exposition()
                .metric(Metric.BUILD_INFO)
                .sample(1, "version", version(), "java", Runtime.version().toString())
                .value(Metric.READY, isReady ? 1 : 0).toString();
    }
}
