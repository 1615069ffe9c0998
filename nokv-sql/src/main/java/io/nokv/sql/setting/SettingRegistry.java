package io.nokv.sql.setting;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import java.util.Collection;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The list of all settings. A rule accepts a value only if NoKV honours it. */
public final class SettingRegistry {
    /** The version of PostgreSQL that clients may assume. */
    public static final String POSTGRES_VERSION = "15.0";
    public static final String PRODUCT_VERSION = Objects
            .requireNonNullElse(SettingRegistry.class.getPackage().getImplementationVersion(), "(source tree)");
    /** The setting that pins a session to a snapshot label, a time or a version. */
    public static final String SNAPSHOT = "nokv.snapshot";
    /** The setting that makes a pinned session use the stored views as they were defined at its version. */
    public static final String SNAPSHOT_VIEWS = "nokv.snapshot_views";
    /** The setting that lists the names of built-in tables which may mean another user's table or view. */
    public static final String ACCEPTED_NAMES = "nokv.accepted_names";

    /** A setting that chose between behaviors in release 0.9.0, and now accepts only {@code on}. */
    public static final String READ_COMMITTED = "nokv.read_committed";
    /** The settings that have only one value now. A value that an earlier release has stored for a user is ignored. */
    public static final Set<String> IGNORED_FOR_USERS = Set.of(Dialect.SETTING, READ_COMMITTED);

    /** The setting that decides whether statements that differ in their constants share a plan. */
    public static final String PLAN_CACHE_MODE = "plan_cache_mode";

    private static final Setting.Rule TEXT = (_, text, _) -> text;
    private static final Setting.Rule BOOLEAN = (name, text, _) -> SettingRules.onOrOff(name, text);
    private static final Setting.Rule TIMEOUT = (name, text, _) -> SettingRules.timeout(name, text);
    private static final Setting.Rule ISOLATION = (name, text, _) -> SettingRules.isolation(name, text);

    private static final Map<String, Setting> BY_KEY = index(
            // The server
            fixed("server_version", POSTGRES_VERSION + " (NoKV)").asReported(),
            fixed("server_version_num", "150000"),
            fixed("server_encoding", "UTF8").asReported(),
            fixed("integer_datetimes", "on").asReported(),
            fixed("in_hot_standby", "off").asReported(),
            fixed("is_superuser", "off").asReported(),
            fixed("max_identifier_length", "1024"),
            fixed("max_index_keys", "32"),
            fixed("lc_collate", "C"),
            fixed("lc_ctype", "C"),
            fixed("block_size", "8192"),
            fixed("nokv.postgres_mode", "on"),
            fixed("nokv.regex_rules", "dialect"),

            // The session
            of(Dialect.SETTING, "postgresql", (_, text, _) -> Dialect.parse(text).label()),
            of(SNAPSHOT, "", TEXT),
            of(SNAPSHOT_VIEWS, "on", BOOLEAN),
            of(ACCEPTED_NAMES, "", TEXT),
            of("application_name", "", TEXT).asReported(),
            of("TimeZone", "UTC", (_, text, _) -> TimeZones.parse(text).name()).asReported(),
            of("DateStyle", "ISO, MDY", (_, text, current) -> SettingRules.dateStyle(text, current)).asReported(),
            of("search_path", "public, nokv", (_, text, _) -> SettingRules.searchPath(text)),
            of("client_encoding", "UTF8", (name, text, _) -> SettingRules.encoding(name, text)).asReported(),
            of("client_min_messages", "notice", (name, text, _) -> SettingRules.messageLevel(name, text)),
            of("backslash_quote", "safe_encoding", (name, text, _) -> SettingRules.backslashQuote(name, text)),
            of("statement_timeout", "0", TIMEOUT),
            of("lock_timeout", "0", TIMEOUT),
            of("idle_in_transaction_session_timeout", "0", TIMEOUT),
            of("idle_session_timeout", "0", TIMEOUT),

            // Transactions. DEFERRABLE has no effect, because a transaction that only reads never fails.
            of(Settings.ISOLATION, "read committed", ISOLATION),
            of(Settings.READ_ONLY, "off", BOOLEAN),
            of(Settings.DEFERRABLE, "off", BOOLEAN),
            of(Settings.DEFAULT_ISOLATION, "read committed", ISOLATION),
            of("default_transaction_read_only", "off", BOOLEAN).asReported(),
            of("default_transaction_deferrable", "off", BOOLEAN),
            of(READ_COMMITTED, "on", SettingRegistry::readCommitted),

            // Execution
            of("max_parallel_workers_per_gather", "1", integer(0, 1_024)),
            of(PLAN_CACHE_MODE, "auto", oneOf("auto", "force_generic_plan", "force_custom_plan")),
            of("enable_indexscan", "on", BOOLEAN),
            of("enable_seqscan", "on", BOOLEAN),
            of("nokv.enable_lookup", "on", BOOLEAN),
            of("nokv.enable_walk", "on", BOOLEAN),
            of("nokv.enable_totals", "on", BOOLEAN),

            // Settings that accept only the value that they have
            of("standard_conforming_strings", "on", unchanged(BOOLEAN)).asReported(),
            of("bytea_output", "hex", unchanged(oneOf("hex", "escape"))),
            of("IntervalStyle", "postgres",
                    unchanged(oneOf("postgres", "postgres_verbose", "sql_standard", "iso_8601"))).asReported(),
            of("session_authorization", "", unchanged(TEXT)).asReported(),
            of("role", "none", TEXT),
            of("default_table_access_method", "heap", unchanged(TEXT)),
            of("default_tablespace", "", unchanged(TEXT)),
            of("default_with_oids", "off", unchanged(BOOLEAN)),

            // Every commit is durable and visible on all nodes, which satisfies each level.
            of("synchronous_commit", "on", (name, text, _) -> SettingRules.commitLevel(name, text)),
            // NoKV has no row policies, and the next two permit plans without requiring them.
            of("row_security", "on", BOOLEAN),
            of("jit", "off", BOOLEAN),
            of("geqo", "on", BOOLEAN),
            // These have no effect. Floating-point numbers are always printed in their shortest exact form.
            of("extra_float_digits", "1", integer(-15, 3)),
            of("work_mem", "64MB", matching("\\d{1,10} *([kMGT]?B)?")),
            of("tcp_keepalives_idle", "0", matching("\\d{1,10} *(ms|s|min|h|d)?")),
            of("synchronize_seqscans", "on", BOOLEAN),
            of("check_function_bodies", "on", BOOLEAN),
            of("xmloption", "content", oneOf("content", "document")),
            of("quote_all_identifiers", "off", BOOLEAN),
            of("password_encryption", "scram-sha-256", oneOf("md5", "scram-sha-256")));

    private SettingRegistry() {}

    /** Returns all settings, ordered by name. */
    public static Collection<Setting> all() {
        return BY_KEY.values();
    }

    /** Returns the setting with a name in any case, or null. */
    public static @Nullable Setting find(String name) {
        return BY_KEY.get(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns the setting with a name in any case.
     *
     * @throws io.nokv.sql.api.SqlFailure 42704 for an unknown name
     */
    public static Setting get(String name) {
        Setting setting = find(name);
        if (setting == null) {
            throw SqlState.UNDEFINED_SETTING.failure("unrecognized configuration parameter \"" + name + "\"");
        }
        return setting;
    }

    private static Map<String, Setting> index(Setting... settings) {
        Map<String, Setting> byKey = new TreeMap<>();
        for (Setting setting : settings) {
            byKey.put(setting.key(), setting);
        }
        return Collections.unmodifiableMap(byKey);
    }

    private static Setting fixed(String label, String value) {
        return new Setting(label, value, null, false);
    }

    private static Setting of(String label, String initial, Setting.Rule rule) {
        return new Setting(label, initial, rule, false);
    }

    private static Setting.Rule unchanged(Setting.Rule rule) {
        return (name, text, current) -> SettingRules.only(name, rule.canonical(name, text, current), current);
    }

    private static String readCommitted(String name, String text, String current) {
        if (!SettingRules.onOrOff(name, text).equals(current)) {
            throw SqlState.INVALID_PARAMETER.failure("invalid value for parameter \"" + name + "\": \"" + text + "\"")
                    .withHint("release 0.10.0 removed this value; to read one snapshot in each transaction, set"
                            + " default_transaction_isolation = 'repeatable read'");
        }
        return current;
    }

    private static Setting.Rule oneOf(String... choices) {
        return (name, text, _) -> SettingRules.oneOf(name, text, choices);
    }

    private static Setting.Rule integer(long min, long max) {
        return (name, text, _) -> Long.toString(SettingRules.integer(name, text, min, max));
    }

    private static Setting.Rule matching(String regex) {
        return (name, text, _) -> SettingRules.matching(name, text, regex);
    }
}
