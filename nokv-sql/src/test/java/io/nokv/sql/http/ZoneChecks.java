package io.nokv.sql.http;

import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TimeZone;

/**
 * What a program in the JVM's zone reads of times and puts back into conditions must find the same files again, in every
 * form that JDBC has. The files are named after their mtime.
 */
final class ZoneChecks {
    /** Around changes of clocks: New York's second 01:30, Apia's missing day, Lord Howe's half hours. */
    static final List<Instant> TIMES = List.of(Instant.parse("2026-07-01T02:30:00.123Z"),
            Instant.parse("2026-11-01T05:30:00Z"), Instant.parse("2026-11-01T06:30:00Z"),
            Instant.parse("2026-03-08T06:59:59.999Z"), Instant.parse("2026-03-08T07:00:00Z"),
            Instant.parse("2011-12-30T09:59:00Z"), Instant.parse("2011-12-30T10:00:00Z"),
            Instant.parse("2026-04-04T14:45:00Z"), Instant.parse("2026-04-04T15:15:00Z"),
            Instant.parse("2026-10-03T15:30:00Z"), Instant.parse("1969-12-31T23:59:59.999Z"),
            Instant.parse("1970-01-01T00:00:00Z"));

    private final Connection connection;
    private final ZoneId zone = TimeZone.getDefault().toZoneId();
    private final List<String> wrong = new ArrayList<>();

    private ZoneChecks(Connection connection) {
        this.connection = connection;
    }

    /** In a JVM of its own: Avatica looks at the default zone once. Prints what is wrong. */
    public static void main(String[] args) throws SQLException {
        int port = Integer.parseInt(args[0]);
        List<String> wrong = new ArrayList<>(ours(port));
        for (String codec : new String[]{"", ";serialization=protobuf"}) {
            wrong.addAll(stock(port, codec));
        }
        wrong.forEach(System.out::println);
        System.out.println("checked " + TimeZone.getDefault().getID());
    }

    static List<String> ours(int port) throws SQLException {
        try (Connection c = DriverManager.getConnection("jdbc:nokv://127.0.0.1:" + port + "/m")) {
            ZoneChecks checks = new ZoneChecks(c);
            for (Instant time : TIMES) {
                checks.everyForm(time);
            }
            checks.dates();
            return checks.wrong;
        }
    }

    /** Its values are local times, so that of two like ones it knows the second only. */
    private static List<String> stock(int port, String codec) throws SQLException {
        String url = "jdbc:avatica:remote:url=http://127.0.0.1:" + port + "/m" + codec;
        List<String> wrong = new ArrayList<>();
        // The driver keeps what it knows as "timeZone" to itself, and what stands in the URL.
        Properties both = new Properties();
        both.setProperty("timezone", TimeZone.getDefault().getID());
        try (Connection c = DriverManager.getConnection(url, both)) {
            ZoneChecks checks = new ZoneChecks(c);
            for (Instant time : TIMES) {
                if (!checks.isFirstOfTwo(time)) {
                    checks.expect("stock getTimestamp", time, checks.row(time, r -> r.getTimestamp(1).toInstant()));
                    checks.found("stock setTimestamp", time, "?", Timestamp.from(time));
                    String text = checks.row(time, r -> r.getString(1));
                    checks.found("stock getString " + text, time, "TIMESTAMP '" + text + "'");
                }
            }
            checks.dates();
            wrong.addAll(checks.wrong);
        }
        try (Connection c = DriverManager.getConnection(url)) {
            ZoneChecks checks = new ZoneChecks(c);
            Instant time = TIMES.getFirst();
            Timestamp read = checks.row(time, r -> r.getTimestamp(1));
            checks.found("stock without a zone", time, "?", read);
            checks.found("its text", time, "'" + read + "'");
            wrong.addAll(checks.wrong);
        }
        return wrong;
    }

    private boolean isFirstOfTwo(Instant time) {
        ZonedDateTime here = time.atZone(zone);
        return !here.withLaterOffsetAtOverlap().equals(here);
    }

    private interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    private <T> T row(Instant time, Reader<T> reader) throws SQLException {
        String sql = "SELECT mtime, CAST(mtime AS DATE), CAST(mtime AS TIME), CAST(mtime AS VARCHAR),"
                + " EXTRACT(HOUR FROM mtime) FROM entries WHERE name = '" + time + "'";
        try (Statement s = connection.createStatement(); ResultSet r = s.executeQuery(sql)) {
            r.next();
            return reader.read(r);
        }
    }

    private void expect(String what, Object wanted, Object got) {
        if (!wanted.equals(got)) {
            wrong.add(zone + ": " + what + ": wanted " + wanted + ", got " + got);
        }
    }

    /** The file of {@code time}, and no other, is found by its mtime. */
    private void found(String what, Instant time, String value, Object... parameters) throws SQLException {
        expect(what, List.of(time.toString()), names("mtime = " + value, parameters));
    }

    private List<String> names(String condition, Object... parameters) throws SQLException {
        try (PreparedStatement p = connection.prepareStatement("SELECT name FROM entries WHERE " + condition)) {
            for (int i = 0; i < parameters.length; i++) {
                p.setObject(i + 1, parameters[i]);
            }
            List<String> names = new ArrayList<>();
            try (ResultSet r = p.executeQuery()) {
                while (r.next()) {
                    names.add(r.getString(1));
                }
            }
            return names;
        }
    }

    private void everyForm(Instant time) throws SQLException {
        ZonedDateTime here = time.atZone(zone);
        Map<String, Object> exact = new LinkedHashMap<>();
        exact.put("Timestamp", row(time, r -> r.getTimestamp(1)));
        exact.put("Timestamp with a calendar", row(time,
                r -> r.getTimestamp("mtime", Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")))));
        exact.put("Object", row(time, r -> r.getObject(1)));
        exact.put("Instant", row(time, r -> r.getObject(1, Instant.class)));
        exact.put("OffsetDateTime", row(time, r -> r.getObject(1, OffsetDateTime.class)));
        exact.put("ZonedDateTime", row(time, r -> r.getObject(1, ZonedDateTime.class)));
        exact.put("text", row(time, r -> r.getString(1)));
        exact.put("text of CAST", row(time, r -> r.getString(4)));
        expect("getTimestamp", time, ((Timestamp) exact.get("Timestamp")).toInstant());
        expect("Instant", time, exact.get("Instant"));
        expect("OffsetDateTime", time.atOffset(ZoneOffset.UTC), exact.get("OffsetDateTime"));
        for (Map.Entry<String, Object> form : exact.entrySet()) {
            found(form.getKey(), time, "?", form.getValue());
        }
        found("a literal of the text", time, "TIMESTAMPTZ '" + exact.get("text") + "'");
        found("the text compared", time, "'" + exact.get("text") + "'");
        LocalDateTime local = row(time, r -> r.getObject(1, LocalDateTime.class));
        expect("LocalDateTime", here.toLocalDateTime(), local);
        if (!isFirstOfTwo(time)) {
            found("LocalDateTime", time, "?", local);
            found("Timestamp.toString", time, "'" + exact.get("Timestamp") + "'");
        }
        expect("LocalDate", here.toLocalDate(), row(time, r -> r.getObject(1, LocalDate.class)));
        expect("getDate", here.toLocalDate().toString(), row(time, r -> r.getDate(1)).toString());
        // As in pgJDBC, the Time has the value's own offset on 1 January 1970.
        expect("getTime", here.toOffsetDateTime().with(LocalDate.EPOCH).toInstant().toEpochMilli(),
                row(time, r -> r.getTime(1)).getTime());
        expect("CAST AS DATE", here.toLocalDate().toString(), row(time, r -> r.getDate(2)).toString());
        expect("CAST AS TIME", here.toLocalTime(), row(time, r -> r.getObject(3, LocalTime.class)));
        expect("EXTRACT", here.getHour(), row(time, r -> r.getInt(5)));
        Date date = row(time, r -> r.getDate(1));
        expect("setDate", true, names("CAST(mtime AS DATE) = ?", date).contains(time.toString()));
        expect("its day", true, names("mtime >= ? AND mtime < CAST(? AS DATE) + INTERVAL '1' DAY", date, date)
                .contains(time.toString()));
    }

    /** A date is the same date everywhere, and so is a time of day. */
    private void dates() throws SQLException {
        try (PreparedStatement p = connection
                .prepareStatement("SELECT DATE '2026-07-01', CAST(? AS DATE), TIME '23:59:58', CAST(? AS TIME)")) {
            p.setDate(1, Date.valueOf("2026-07-01"));
            p.setTime(2, Time.valueOf("23:59:58"));
            try (ResultSet r = p.executeQuery()) {
                r.next();
                for (int i = 1; i <= 2; i++) {
                    expect("date " + i, "2026-07-01", r.getDate(i).toString());
                    expect("date " + i + " as text", "2026-07-01", r.getString(i));
                    expect("time " + i, "23:59:58", r.getTime(i + 2).toString());
                }
            }
        }
    }
}
