package io.nokv.sql.expr;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The names of time zones in timestamps and in AT TIME ZONE. As in PostgreSQL, an abbreviation is a fixed offset, so CET has no summer time. */
public final class ZoneNames {
    /** Each line is an offset with its abbreviations. An ambiguous abbreviation has PostgreSQL's default meaning. */
    private static final Map<String, ZoneId> ABBREVIATIONS = abbreviations("""
            -10:00 HST
            -09:00 AKST
            -08:00 PST AKDT
            -07:00 MST PDT
            -06:00 CST MDT
            -05:00 EST CDT COT PET
            -04:00 AST EDT BOT
            -03:30 NST
            -03:00 ADT BRT UYT
            -02:30 NDT
            -02:00 BRST
            +00:00 UTC UCT GMT ZULU WET
            +01:00 CET MET MEZ BST WAT WETDST
            +02:00 CEST MEST MESZ EET SAST IST
            +03:00 EEST EAT IDT
            +05:00 PKT
            +05:45 NPT
            +07:00 ICT
            +08:00 HKT AWST MYT PHT
            +09:00 JST KST
            +09:30 ACST
            +10:00 AEST
            +10:30 ACDT
            +11:00 AEDT
            +12:00 NZST
            +13:00 NZDT""");

    /** The tz database by upper-case name. It is loaded on first use. */
    private static final class Database {
        static final Map<String, String> NAMES = new HashMap<>();

        static {
            ZoneId.getAvailableZoneIds().forEach(name -> NAMES.put(name.toUpperCase(Locale.ROOT), name));
        }

        private Database() {}
    }

    private ZoneNames() {}

    private static Map<String, ZoneId> abbreviations(String table) {
        Map<String, ZoneId> zones = new HashMap<>();
        table.lines().map(line -> line.split(" ", -1)).forEach(words -> {
            for (int i = 1; i < words.length; i++) {
                zones.put(words[i], ZoneOffset.of(words[0]));
            }
        });
        return Map.copyOf(zones);
    }

    static Set<String> abbreviations() {
        return ABBREVIATIONS.keySet();
    }

    /** Returns the zone with this abbreviation or name in any case, or null. */
    public static @Nullable ZoneId find(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        ZoneId fixed = upper.equals("Z") ? ZoneOffset.UTC : ABBREVIATIONS.get(upper);
        if (fixed != null) {
            return fixed;
        }
        String known = Database.NAMES.get(upper);
        return known == null ? null : ZoneId.of(known);
    }
}
