package io.nokv.sql.setting;

import io.nokv.sql.api.SessionState;
import io.nokv.sql.api.SqlFailure;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * An immutable snapshot of a session's settings, including the modes of its transaction. A rollback restores an earlier
 * snapshot. Names are in lower case.
 */
public final class Settings {
    public static final String READ_ONLY = "transaction_read_only";
    public static final String DEFERRABLE = "transaction_deferrable";
    public static final String ISOLATION = "transaction_isolation";
    public static final String DEFAULT_ISOLATION = "default_transaction_isolation";

    private final Map<String, String> values;
    private final ZoneId zone;
    private final boolean readOnly;
    private final SessionState.Isolation isolation;
    private final long timeoutMillis;
    private final long lockTimeoutMillis;
    private final long idleInTransactionMillis;
    private final long idleSessionMillis;

    private Settings(Map<String, String> values, ZoneId zone) {
        this.values = Collections.unmodifiableMap(values);
        this.zone = zone;
        readOnly = get(READ_ONLY).equals("on");
        isolation = switch (get(ISOLATION)) {
            case "serializable" -> SessionState.Isolation.SERIALIZABLE;
            case "repeatable read" -> SessionState.Isolation.REPEATABLE_READ;
            default -> SessionState.Isolation.READ_COMMITTED;
        };
        timeoutMillis = SettingRules.millis("statement_timeout", get("statement_timeout"));
        lockTimeoutMillis = SettingRules.millis("lock_timeout", get("lock_timeout"));
        idleInTransactionMillis = SettingRules.millis("idle_in_transaction_session_timeout",
                get("idle_in_transaction_session_timeout"));
        idleSessionMillis = SettingRules.millis("idle_session_timeout", get("idle_session_timeout"));
    }

    /** Returns the settings of a session before the values of the server and the client are applied. */
    public static Settings defaults(String user, ZoneId zone) {
        Map<String, String> values = new TreeMap<>();
        SettingRegistry.all().forEach(setting -> values.put(setting.key(), setting.initial()));
        values.put("session_authorization", user);
        values.put("timezone", zone.getId().equals("Z") ? "UTC" : zone.getId());
        return new Settings(values, zone);
    }

    /**
     * Returns the lower-case name of a setting.
     *
     * @throws SqlFailure 42704 for an unknown name
     */
    public static String key(String written) {
        return SettingRegistry.get(written).key();
    }

    /** Returns the name as SHOW and ParameterStatus spell it. */
    public static String label(String name) {
        return SettingRegistry.get(name).label();
    }

    /** Returns whether the setting is a mode of the current transaction. */
    public static boolean isMode(String name) {
        return name.equals(READ_ONLY) || name.equals(DEFERRABLE) || name.equals(ISOLATION);
    }

    /** Returns a copy with a new value. Fails if the value is invalid or NoKV cannot honour it. */
    public Settings with(String name, List<String> written) {
        String text = SettingRules.join(name, written);
        if (name.equals("timezone")) {
            TimeZones.Zone parsed = TimeZones.parse(text);
            return new Settings(copyWith(name, parsed.name()), parsed.id());
        }
        if (name.equals("role") && !text.equals("none") && !text.equals(get("session_authorization"))) {
            throw SettingRules.unsupported(name, text, "none or your own name");
        }
        return put(name, ruleOf(name).canonical(name, text, get(name)));
    }

    /** Returns a copy with the values that a session starts with. Fails as {@link #with} does, and for the read-only mode of one transaction. */
    public Settings withAll(Map<String, String> startup) {
        Settings settings = this;
        for (Map.Entry<String, String> entry : startup.entrySet()) {
            String name = key(entry.getKey());
            settings = settings.with(name, SettingRules.split(name, entry.getValue()));
            if (settings.readOnly) {
                throw SettingRules.unsupported(name, entry.getValue(), "default_transaction_read_only");
            }
        }
        return settings;
    }

    /** Returns a copy with the value that {@code initial} has. Fails with 55P02 for a read-only setting. */
    public Settings reset(String name, Settings initial) {
        ruleOf(name);
        return withValueOf(name, initial);
    }

    private static Setting.Rule ruleOf(String name) {
        Setting.Rule rule = SettingRegistry.get(name).rule();
        if (rule == null) {
            throw new SqlFailure("55P02", "READ_ONLY_SETTING", "parameter \"" + name + "\" cannot be changed", null);
        }
        return rule;
    }

    /** Returns a copy with the value that {@code other} has for the setting. */
    public Settings withValueOf(String name, Settings other) {
        return name.equals("timezone")
                ? new Settings(copyWith(name, other.get(name)), other.zone)
                : put(name, other.values.get(name));
    }

    public Settings withModesOf(Settings other) {
        return withValueOf(READ_ONLY, other).withValueOf(DEFERRABLE, other).withValueOf(ISOLATION, other);
    }

    /** Returns the settings for a new transaction. */
    public Settings withDefaultModes() {
        return put(READ_ONLY, isStandby() ? "on" : get("default_transaction_read_only"))
                .put(DEFERRABLE, get("default_transaction_deferrable"))
                .put(ISOLATION, values.get(DEFAULT_ISOLATION));
    }

    /** Returns the settings for a server that only reads. Clients use them to look for another server. */
    public Settings asStandby() {
        return put("in_hot_standby", "on").put("default_transaction_read_only", "on");
    }

    private Settings put(String name, String value) {
        return Objects.equals(value, values.get(name)) ? this : new Settings(copyWith(name, value), zone);
    }

    private Map<String, String> copyWith(String name, String value) {
        Map<String, String> copy = new TreeMap<>(values);
        copy.compute(name, (_, _) -> value);
        return copy;
    }

    /** Passes all reported settings to {@code report}. */
    public void report(BiConsumer<String, String> report) {
        SettingRegistry.all().stream().filter(Setting::reported)
                .forEach(setting -> report.accept(setting.label(), get(setting.key())));
    }

    /** Passes the reported settings that differ from {@code earlier} to {@code report}. */
    public void reportChanges(Settings earlier, BiConsumer<String, String> report) {
        report((label, value) -> {
            if (!value.equals(earlier.get(key(label)))) {
                report.accept(label, value);
            }
        });
    }

    public String get(String name) {
        return values.containsKey(name) ? values.get(name) : SettingRegistry.get(name).initial();
    }

    /** Returns all values by their names. */
    public Map<String, String> chosen() {
        return values;
    }

    public ZoneId zone() {
        return zone;
    }

    /** Returns the level of the current transaction. */
    public SessionState.Isolation isolation() {
        return isolation;
    }

    /** Returns whether the current transaction is read-only. */
    public boolean readOnly() {
        return readOnly;
    }

    public boolean isStandby() {
        return get("in_hot_standby").equals("on");
    }

    public boolean sendsNotices() {
        return sendsWarnings() && !get("client_min_messages").equals("warning");
    }

    public boolean sendsWarnings() {
        return !get("client_min_messages").equals("error");
    }

    /** Returns the statement timeout, or 0 for none. */
    public long timeoutMillis() {
        return timeoutMillis;
    }

    public long lockTimeoutMillis() {
        return lockTimeoutMillis;
    }

    /** Returns how long the client may stay idle, or 0 for no limit. */
    public long idleMillis(boolean inBlock) {
        return inBlock ? idleInTransactionMillis : idleSessionMillis;
    }
}
