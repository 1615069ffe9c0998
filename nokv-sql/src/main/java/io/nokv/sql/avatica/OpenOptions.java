package io.nokv.sql.avatica;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.sql.setting.SettingRegistry;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;

/**
 * The properties with which a client opens a connection, read through an allowlist: user, mount, timeZone (or
 * timezone), instants, statementTimeoutMillis, maxStalenessMillis, dialect, snapshot, compatibility, and an empty password, which client tools send unasked. Everything else is
 * refused by name, because a property may name classes to load or files to read.
 *
 * @param zone of the session; UTC when the client names none
 * @param instants whether timestamps travel as instants; otherwise as the clocks of the zone show them, which is what
 *        Avatica's own client makes of them
 * @param sendsText whether values travel as PostgreSQL's texts, which NoKV's driver requests with {@code compatibility}
 * @param settings the values that the other properties give to settings of the session
 */
record OpenOptions(String user, String mount, ZoneId zone, boolean instants, boolean sendsText,
        long maxStalenessMillis,
        Map<String, String> settings) {
    private static final int MAX_LENGTH = 1_024;

    static OpenOptions parse(Map<String, String> info) {
        Map<String, String> settings = new HashMap<>();
        String user = "";
        String mount = "";
        ZoneId zone = ZoneOffset.UTC;
        boolean instants = false;
        boolean sendsText = false;
        long staleness = 0;
        for (Map.Entry<String, String> e : new TreeMap<>(info).entrySet()) {
            String name = e.getKey();
            String value = e.getValue() == null ? "" : e.getValue();
            if (value.length() > MAX_LENGTH) {
                throw Failures.of("22001", "PROPERTY_TOO_LONG",
                        "connection property '" + shown(name) + "' is longer than " + MAX_LENGTH + " characters");
            }
            switch (name) {
                case "user" -> user = value;
                case "mount" -> mount = value;
                case "snapshot" -> settings.compute(SettingRegistry.SNAPSHOT, (_, _) -> value.isEmpty() ? null : value);
                case "snapshotViews" -> settings.put(SettingRegistry.SNAPSHOT_VIEWS, value);
                case "timeZone", "timezone" -> zone = zone(name, value);
                case "instants" -> instants = Boolean.parseBoolean(value);
                case "compatibility" -> {
                    requirePostgres(name, value);
                    sendsText = true;
                }
                case "statementTimeoutMillis" ->
                    settings.put("statement_timeout", Long.toString(Math.min(millis(name, value), Integer.MAX_VALUE)));
                case "maxStalenessMillis" -> staleness = millis(name, value);
                case "dialect" -> requirePostgres(name, value);
                case "password" -> {
                    if (!value.isEmpty()) {
                        throw Failures.of("28000", "PASSWORD_NOT_SUPPORTED",
                                "this server does not accept passwords; connect without one");
                    }
                }
                default -> throw Failures.of("08001", "UNKNOWN_PROPERTY",
                        "connection property '" + shown(name) + "' is not supported");
            }
        }
        if (staleness > CallContext.MOST_STALENESS_MILLIS) {
            throw Failures.of("22023", "BAD_PROPERTY",
                    "connection property 'maxStalenessMillis' must be at most " + CallContext.MOST_STALENESS_MILLIS);
        }
        if (sendsText && !instants) {
            throw Failures.of("22023", "BAD_PROPERTY", "connection property 'compatibility' needs NoKV's JDBC driver");
        }
        return new OpenOptions(user, mount, zone, instants, sendsText, staleness, settings);
    }

    private static void requirePostgres(String name, String value) {
        if (!value.equalsIgnoreCase("postgresql")) {
            throw Failures.of("22023", "BAD_PROPERTY", "connection property " + name + "=" + shown(value)
                    + " is not supported: every session behaves as in PostgreSQL. Remove the property, and adapt the"
                    + " program as the release notes of 0.10.0 describe");
        }
    }

    /** By the names that java.util.TimeZone knows, as Avatica's client uses it, which takes a typing error for GMT. */
    private static ZoneId zone(String name, String value) {
        String id = value.strip();
        if (id.isEmpty() || id.equalsIgnoreCase("UTC") || id.equalsIgnoreCase("GMT") || id.equals("Z")) {
            return ZoneOffset.UTC;
        }
        TimeZone zone = TimeZone.getTimeZone(id);
        if (zone.getID().equals("GMT")) {
            throw Failures.of("22023", "BAD_PROPERTY",
                    "connection property '" + name + "': unknown time zone '" + shown(value) + "'");
        }
        return zone.toZoneId();
    }

    private static long millis(String name, String value) {
        try {
            long millis = Long.parseLong(value.trim());
            if (millis >= 0) {
                return millis;
            }
        } catch (NumberFormatException _) {
            // Refused below, with the name.
        }
        throw Failures.of("22023", "BAD_PROPERTY",
                "connection property '" + name + "' must be a number of milliseconds, not '" + shown(value) + "'");
    }

    private static String shown(String text) {
        return text.length() <= 100 ? text : text.substring(0, 100) + "...";
    }
}
