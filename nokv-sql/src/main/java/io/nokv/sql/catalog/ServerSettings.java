package io.nokv.sql.catalog;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Parameters of PostgreSQL that clients ask for, with the values that they have here. */
public final class ServerSettings {
    /** The version of PostgreSQL that clients may assume. */
    public static final String POSTGRES_VERSION = "15.0";
    /** The setting that pins a session to a snapshot label, a time or a version. */
    public static final String SNAPSHOT = "nokv.snapshot";
    public static final String PRODUCT_VERSION = Objects
            .requireNonNullElse(ServerSettings.class.getPackage().getImplementationVersion(), "(source tree)");

    /** Values that cannot be others. */
    private static final Map<String, String> FIXED = Map.ofEntries(Map.entry("server_encoding", "UTF8"),
            Map.entry("client_encoding", "UTF8"), Map.entry("integer_datetimes", "on"),
            Map.entry("standard_conforming_strings", "on"), Map.entry("IntervalStyle", "postgres"),
            Map.entry("in_hot_standby", "off"), Map.entry("is_superuser", "off"), Map.entry("bytea_output", "hex"),
            Map.entry("transaction_isolation", "repeatable read"), Map.entry("max_identifier_length", "1024"),
            Map.entry("max_index_keys", "32"), Map.entry("server_version_num", "150000"),
            Map.entry("server_version", POSTGRES_VERSION + " (NoKV)"), Map.entry("lc_collate", "C"),
            Map.entry("lc_ctype", "C"), Map.entry("block_size", "8192"));

    /** The defaults of settings that a session of the PostgreSQL endpoint can change. */
    private static final Map<String, String> REMEMBERED = Map.ofEntries(Map.entry("application_name", ""),
            Map.entry("extra_float_digits", "1"), Map.entry("search_path", "nokv"),
            Map.entry("client_min_messages", "notice"), Map.entry("lock_timeout", "0"),
            Map.entry("idle_in_transaction_session_timeout", "0"), Map.entry("idle_session_timeout", "0"),
            Map.entry("default_transaction_isolation", "repeatable read"), Map.entry("jit", "off"),
            Map.entry("synchronous_commit", "on"), Map.entry("row_security", "on"), Map.entry("geqo", "on"),
            Map.entry("work_mem", "64MB"), Map.entry("quote_all_identifiers", "off"),
            Map.entry("enable_seqscan", "on"), Map.entry("enable_indexscan", "on"),
            Map.entry("nokv.enable_lookup", "on"), Map.entry("nokv.enable_walk", "on"),
            Map.entry("nokv.enable_totals", "on"), Map.entry("max_parallel_workers_per_gather", "1"),
            Map.entry("password_encryption", "scram-sha-256"), Map.entry("session_authorization", ""),
            Map.entry("backslash_quote", "safe_encoding"), Map.entry("tcp_keepalives_idle", "0"),
            Map.entry("nokv.dialect", "nokv"), Map.entry(SNAPSHOT, ""));

    /** The defaults of settings that only a session of the PostgreSQL endpoint has. */
    private static final Map<String, String> OF_ENDPOINT = Map.of("DateStyle", "ISO, MDY", "TimeZone", "UTC",
            "statement_timeout", "0", "default_transaction_read_only", "off", "transaction_read_only", "off",
            "default_transaction_deferrable", "off", "transaction_deferrable", "off", "role", "none");

    private ServerSettings() {}

    public static Map<String, String> fixed() {
        return FIXED;
    }

    /** With the values that a new session has. */
    public static Map<String, String> remembered() {
        return REMEMBERED;
    }

    /** All of them. */
    public static Map<String, String> values() {
        Map<String, String> all = new TreeMap<>(FIXED);
        all.putAll(REMEMBERED);
        all.putAll(OF_ENDPOINT);
        return Collections.unmodifiableMap(all);
    }

    /** The value in a JDBC session, by a name in any case; null when there is no such parameter. */
    public static String find(String name) {
        return values().entrySet().stream()
                .filter(entry -> entry.getKey().equalsIgnoreCase(name) && !OF_ENDPOINT.containsKey(entry.getKey()))
                .map(Map.Entry::getValue).findFirst().orElse(null);
    }
}
