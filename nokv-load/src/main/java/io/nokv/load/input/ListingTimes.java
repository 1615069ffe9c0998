package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.TextStyle;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts the times that programs print for people to ISO 8601. A time with two meanings is an {@link InputException}. */
final class ListingTimes {
    private static final Pattern LS_TIME = Pattern
            .compile("(?:(?<day1>\\d\\d?)\\.? +)?(?<month>\\d\\d(?=-)|[^ ]+)(?:[ -]+(?<day2>\\d\\d?))?"
                    + "(?: +(?<clock>\\d\\d?:\\d\\d(?::\\d\\d)?))?(?: +(?<year>\\d{4}))?");
    private static final Pattern NUMBERED_MONTH = Pattern.compile("(\\d\\d?)\\D*");
    private static final List<String> LANGUAGES = List.of("en", "de", "fr", "es", "it", "pt", "nl", "sv", "da", "nb",
            "pl", "ru", "uk", "tr");
    /** The abbreviations of time zones, with each offset that they can stand for. */
    private static final Map<String, List<ZoneOffset>> ZONES = zones(
            "UTC Z,GMT Z,WET Z,WEST +01,BST +01,CET +01,CEST +02,EET +02,EEST +03,MSK +03,"
                    + "IST +05:30 +01 +02,HKT +08,JST +09,KST +09,AWST +08,AEST +10,AEDT +11,NZST +12,NZDT +13,EST -05,EDT -04,CST -06 +08 -05,CDT -05 -04,"
                    + "MST -07,MDT -06,PST -08 +08,PDT -07");

    private final InputOptions options;
    private final @Nullable ZoneId zone;
    private final Consumer<String> notices;
    /** The machine that made the listing may be a day ahead. */
    private final LocalDate latest = LocalDate.now(ZoneOffset.UTC).plusDays(1);
    /** The months of the names that have been recognized. */
    private final Map<String, Integer> months = new HashMap<>();

    ListingTimes(InputOptions options, Consumer<String> notices) {
        this.options = options;
        this.zone = options.zone();
        this.notices = notices;
    }

    private static Map<String, List<ZoneOffset>> zones(String table) {
        return Stream.of(table.split(",", -1)).map(row -> List.of(row.split(" ", -1)))
                .collect(Collectors.toMap(List::getFirst, row -> row.stream().skip(1).map(ZoneOffset::of).toList()));
    }

    /**
     * Returns the time of a line, or null if it has none.
     *
     * @param iso a time in ISO 8601
     * @param zoneName the zone that follows {@code iso}, such as CET
     * @param ls a time as ls prints it by default, with one character per byte
     */
    @Nullable
    String text(@Nullable String iso, @Nullable String zoneName, @Nullable String ls) {
        try {
            if (iso != null) {
                return zoneName == null ? iso : iso + offset(zoneName, iso);
            }
            return ls == null ? null : ofLs(new String(ls.getBytes(ISO_8859_1), UTF_8));
        } catch (DateTimeException _) {
            throw new InputException("the time "
                    + Cells.show(String.valueOf(iso == null ? ls : iso).getBytes(ISO_8859_1)) + " does not exist");
        }
    }

    private String offset(String name, String time) {
        if (name.startsWith("+") || name.startsWith("-")) {
            return name;
        }
        List<ZoneOffset> offsets = ZONES.getOrDefault(name, List.of());
        if (offsets.size() == 1) {
            return offsets.getFirst().getId();
        }
        List<ZoneOffset> given = zone == null
                ? List.of()
                : zone.getRules().getValidOffsets(LocalDateTime.parse(time.replace(' ', 'T')));
        return given.stream().filter(offset -> offsets.isEmpty() || offsets.contains(offset)).findFirst()
                .orElseThrow(
                        () -> new InputException("the time zone " + name + " is ambiguous or unknown; name it, as in "
                                + options.example("time_zone", "America/Chicago")))
                .getId();
    }

    private String ofLs(String text) {
        Matcher time = LS_TIME.matcher(text);
        if (!time.matches() || (time.group("day1") == null && time.group("day2") == null)) {
            throw new DateTimeException(text);
        }
        MonthDay day = MonthDay.of(month(time.group("month")),
                Integer.parseInt(time.group(time.group("day1") == null ? "day2" : "day1")));
        String year = time.group("year");
        if (year == null) {
            notices.accept(
                    "times without a year are read as within the last twelve months; ls --time-style=full-iso prints exact times");
        }
        int recent = latest.getYear() - (day.isAfter(MonthDay.from(latest)) ? 1 : 0);
        LocalDate date = LocalDate.of(year == null ? recent : Integer.parseInt(year), day.getMonth(),
                day.getDayOfMonth());
        return time.group("clock") == null ? date.toString() : date + " " + time.group("clock");
    }

    private int month(String name) {
        Matcher number = NUMBERED_MONTH.matcher(name);
        return number.matches()
                ? Integer.parseInt(number.group(1))
                : months.computeIfAbsent(withoutDot(name), ListingTimes::namedMonth);
    }

    private static String withoutDot(String name) {
        return name.replace(".", "").toLowerCase(Locale.ROOT);
    }

    /** English comes first, because loading the names of the other languages takes time. */
    private static int namedMonth(String start) {
        for (List<String> languages : List.of(LANGUAGES.subList(0, 1), LANGUAGES)) {
            List<Month> found = Stream.of(Month.values()).filter(month -> languages.stream().map(Locale::of).anyMatch(
                    locale -> Stream.of(TextStyle.SHORT, TextStyle.FULL, TextStyle.FULL_STANDALONE)
                            .anyMatch(style -> withoutDot(month.getDisplayName(style, locale)).startsWith(start))))
                    .toList();
            if (found.size() == 1 && start.length() >= 3) {
                return found.getFirst().getValue();
            }
        }
        throw new InputException(
                "the month " + Cells.show(start) + " is unknown; list with LC_ALL=C, or with ls --time-style=full-iso");
    }
}
