package io.nokv.hadoop.spark;

import io.nokv.hadoop.SqlServers;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The options {@code spark.sql.catalog.NAME.*}.
 *
 * @param partitions 0 to choose by the number of rows
 */
record CatalogOptions(SqlServers servers, int partitions, long leaseSeconds, long maxWriteBytes) {
    static final int MAX_PARTITIONS = 4_096;
    private static final long DEFAULT_LEASE_SECONDS = 300;
    private static final long MAX_LEASE_SECONDS = 3_600;
    private static final long DEFAULT_MAX_WRITE_BYTES = 2L << 30;
    private static final Set<String> NAMES = Set.of("host", "partitions", "lease.ttl", "max.write.size");

    static CatalogOptions read(String catalog, CaseInsensitiveStringMap options, Configuration hadoop)
            throws IOException {
        Configuration own = new Configuration(false);
        options.forEach((name, value) -> {
            require(NAMES.contains(name), "catalog " + catalog + " has no option " + name
                    + "; set servers and credentials with spark.hadoop.fs.nokv.*");
            own.set(name, value);
        });
        long leaseSeconds = own.getTimeDuration("lease.ttl", DEFAULT_LEASE_SECONDS, TimeUnit.SECONDS);
        require(leaseSeconds >= 1 && leaseSeconds <= MAX_LEASE_SECONDS,
                "the option lease.ttl must be between 1s and 1h, not " + own.get("lease.ttl"));
        long maxWriteBytes = own.getLongBytes("max.write.size", DEFAULT_MAX_WRITE_BYTES);
        require(maxWriteBytes > 0, "the option max.write.size must be positive, not " + maxWriteBytes);
        return new CatalogOptions(SqlServers.of(hadoop, own.get("host", catalog)), partitions(options, 0), leaseSeconds,
                maxWriteBytes);
    }

    /** Returns the option {@code partitions} of a catalog or of one read. */
    static int partitions(CaseInsensitiveStringMap options, int otherwise) {
        String text = options.getOrDefault("partitions", Integer.toString(otherwise)).strip();
        require(text.matches("[0-9]{1,4}") && Integer.parseInt(text) <= MAX_PARTITIONS,
                "the option partitions must be a number between 1 and " + MAX_PARTITIONS
                        + ", or 0 to choose it by the number of rows, not \"" + text + "\"");
        return Integer.parseInt(text);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
