package io.nokv.load.list;

import io.nokv.load.input.Cells;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.InputOptions.DateOrder;
import io.nokv.load.input.InputOptions.EpochUnit;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parser for the times of one file. It accepts the common spellings, and rejects those that have two meanings. */
final class TimeValues {
    private static final String CLOCK = "(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d+))?)?"
            + "(?:\\h?(?<half>[AaPp])\\.?[Mm]\\.?)?(?: ?(?<zone>(?:UTC|GMT)?[-+]\\d\\d(?::?\\d\\d)?|Z|z|UTC|GMT))?(?: UTC)?";
    private static final Pattern ISO = Pattern
            .compile("(\\d{4})[-/.](\\d\\d?)[-/.](\\d\\d?)(?:(?:[Tt+_]|,? +)" + CLOCK + ")?");
    private static final String UTC_SECONDS = "0000-00-00T00:00:00Z";
    private static final String UTC_MILLIS = "0000-00-00T00:00:00.000Z";
    private static final Pattern ANY_CLOCK = Pattern.compile("(?<![\\d:])" + CLOCK + "(?![\\w:])");
    private static final Pattern COMPACT = Pattern.compile("(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d.*)");
    private static final Pattern NUMERIC_DATE = Pattern.compile("(\\d\\d?)([-/.])(\\d\\d?)\\2(\\d{4}|\\d\\d)(?!\\d)");
    private static final Pattern EPOCH = Pattern.compile("@?-?\\d{1,20}(\\.\\d{1,20})?([eE]\\+?\\d\\d?)?");
    private static final Pattern WORD = Pattern.compile("[^\\h,./-]+");
    /** From 1980 to 2262 the number of digits identifies the unit of a number. */
    private static final double MIN_EVIDENT_SECONDS = 315_532_800;
    private static final double MAX_EVIDENT_SECONDS = Long.MAX_VALUE / 1e9;

    private final InputOptions options;
    private final ZoneId zone;
    private final @Nullable DateOrder order;
    private final @Nullable EpochUnit unit;
    private boolean assumedZone;

    /** @param sample the first times of the file, which may show the order of day and month, and the unit of numbers */
    TimeValues(InputOptions options, List<Object> sample) {
        this.options = options;
        this.zone = Objects.requireNonNullElse(options.zone(), ZoneOffset.UTC);
        Set<DateOrder> orders = EnumSet.noneOf(DateOrder.class);
        Set<EpochUnit> units = EnumSet.noneOf(EpochUnit.class);
        for (Object value : sample) {
            String text = Cells.text(value).strip();
            Matcher date = NUMERIC_DATE.matcher(text);
            if (date.lookingAt()) {
                Optional.ofNullable(evidentOrder(date)).ifPresent(orders::add);
            } else if (EPOCH.matcher(text).matches() && !text.startsWith("@")) {
                Optional.ofNullable(evidentUnit(new BigDecimal(text))).ifPresent(units::add);
            }
        }
        this.order = options.dateOrder() != null || orders.size() != 1 ? options.dateOrder() : orders.iterator().next();
        this.unit = options.epochUnit() != null || units.size() != 1 ? options.epochUnit() : units.iterator().next();
    }

    /** Returns whether a time had no zone although the options name none. */
    boolean assumedUtc() {
        return assumedZone && options.zone() == null;
    }

    /** Returns nanoseconds since 1970. */
    long nanos(Object value) {
        try {
            return switch (value) {
                case Instant instant -> nanosOf(instant);
                case LocalDateTime local -> inDefaultZone(local);
                case LocalDate date -> inDefaultZone(date.atStartOfDay());
                default -> parse(Cells.text(value).strip());
            };
        } catch (ArithmeticException _) {
            throw InvalidValue.expected("a time between the years 1678 and 2261", value);
        } catch (DateTimeException _) {
            throw InvalidValue.expected("a time such as 2026-12-20T14:30:05Z", value);
        }
    }

    private static long nanosOf(Instant instant) {
        return Instant.EPOCH.until(instant, ChronoUnit.NANOS);
    }

    private long inDefaultZone(LocalDateTime local) {
        assumedZone = true;
        return nanosOf(local.atZone(zone).toInstant());
    }

    private long parse(String text) {
        if (isPlainUtc(text)) {
            return nanosOf(LocalDateTime.of(number(text, 0, 4), number(text, 5, 7), number(text, 8, 10),
                    number(text, 11, 13), number(text, 14, 16), number(text, 17, 19),
                    text.length() == UTC_MILLIS.length() ? number(text, 20, 23) * 1_000_000 : 0)
                    .toInstant(ZoneOffset.UTC));
        }
        Matcher iso = ISO.matcher(text);
        if (iso.matches()) {
            return at(LocalDate.of(number(iso.group(1)), number(iso.group(2)), number(iso.group(3))),
                    iso.group("hour") == null ? null : iso);
        }
        if (EPOCH.matcher(text).matches()) {
            return epoch(text);
        }
        Matcher compact = COMPACT.matcher(text);
        if (compact.matches()) {
            return parse(compact.replaceFirst("$1-$2-$3T$4:$5:$6"));
        }
        Matcher clock = ANY_CLOCK.matcher(text);
        boolean hasClock = clock.find();
        String date = hasClock ? text.substring(0, clock.start()) + " " + text.substring(clock.end()) : text;
        Matcher numeric = NUMERIC_DATE.matcher(date.replace(',', ' ').strip());
        return at(numeric.matches() ? numericDate(numeric) : namedDate(date), hasClock ? clock : null);
    }

    /** Returns whether the text has the form that inventories use, for which the patterns would take a tenth of a load's time. */
    private static boolean isPlainUtc(String text) {
        String form = text.length() == UTC_MILLIS.length() ? UTC_MILLIS : UTC_SECONDS;
        boolean matches = text.length() == form.length();
        for (int i = 0; matches && i < form.length(); i++) {
            char c = text.charAt(i);
            matches = form.charAt(i) == '0' ? c >= '0' && c <= '9' : c == form.charAt(i);
        }
        return matches;
    }

    private static int number(String text, int from, int to) {
        return Integer.parseInt(text, from, to, 10);
    }

    private long at(LocalDate date, @Nullable Matcher clock) {
        if (clock == null) {
            return inDefaultZone(date.atStartOfDay());
        }
        int hour = number(clock.group("hour"));
        String half = clock.group("half");
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("invalid hour");
            }
            hour = hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
        }
        String fraction = clock.group("fraction");
        LocalDateTime local = date.atTime(LocalTime.of(hour, number(clock.group("minute")),
                number(clock.group("second")), fraction == null ? 0 : number((fraction + "00000000").substring(0, 9))));
        String offset = clock.group("zone");
        if (offset == null) {
            return inDefaultZone(local);
        }
        String digits = Character.isLetter(offset.charAt(0)) ? offset.substring(Math.min(3, offset.length())) : offset;
        return nanosOf(local.toInstant(digits.isEmpty() ? ZoneOffset.UTC : ZoneOffset.of(digits)));
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private long epoch(String text) {
        boolean seconds = text.startsWith("@");
        BigDecimal number = new BigDecimal(seconds ? text.substring(1) : text);
        if (number.scale() < 0 && text.contains("E") && number.precision() <= 6) {
            throw new InvalidValue(Cells.show(text) + " may have lost digits in scientific notation; save the column"
                    + " as plain numbers");
        }
        EpochUnit evident = options.epochUnit() == null ? evidentUnit(number) : null;
        EpochUnit actual = seconds || number.signum() == 0 ? EpochUnit.S : evident != null ? evident : unit;
        if (actual == null) {
            throw new InvalidValue("the unit of the time " + Cells.show(text) + " is unknown; write a date, or use "
                    + options.example("time_unit", "s") + " (or ms, us, ns) for a number since 1970");
        }
        return number.movePointRight(9 - digits(actual)).setScale(0, RoundingMode.FLOOR).longValueExact();
    }

    /** Returns the number of decimal digits by which a unit is finer than a second. */
    private static int digits(EpochUnit unit) {
        return switch (unit) {
            case S -> 0;
            case MS -> 3;
            case US -> 6;
            case NS -> 9;
        };
    }

    private static @Nullable EpochUnit evidentUnit(BigDecimal number) {
        for (EpochUnit unit : EpochUnit.values()) {
            double seconds = number.movePointLeft(digits(unit)).doubleValue();
            if (seconds >= MIN_EVIDENT_SECONDS && seconds <= MAX_EVIDENT_SECONDS) {
                return unit;
            }
        }
        return null;
    }

    /** A date with dots has the day first wherever it is customary. */
    private static @Nullable DateOrder evidentOrder(Matcher date) {
        if (number(date.group(3)) > 12) {
            return DateOrder.MDY;
        }
        return number(date.group(1)) > 12 || date.group(2).equals(".") ? DateOrder.DMY : null;
    }

    private LocalDate numericDate(Matcher date) {
        int first = number(date.group(1));
        int second = number(date.group(3));
        DateOrder actual = order != null ? order : first == second ? DateOrder.DMY : evidentOrder(date);
        if (actual == null || (date.group(4).length() == 2 && options.dateOrder() == null)) {
            throw new InvalidValue("the date " + Cells.show(date.group()) + " is ambiguous; use "
                    + options.example("date_order", "dmy") + " or " + options.example("date_order", "mdy"));
        }
        return actual == DateOrder.DMY
                ? LocalDate.of(year(date.group(4)), second, first)
                : LocalDate.of(year(date.group(4)), first, second);
    }

    /** Two digits stand for 1969 to 2068, as in POSIX. */
    private static int year(String digits) {
        int year = number(digits);
        return digits.length() > 2 ? year : year + (year < 69 ? 2000 : 1900);
    }

    /** Parses a date with an English month name, such as "Sun, 20 Dec 2026" or "December 20th, 2026". */
    private static LocalDate namedDate(String text) {
        Month month = null;
        List<String> numbers = new ArrayList<>();
        for (Matcher words = WORD.matcher(text.toUpperCase(Locale.ROOT)); words.find();) {
            String word = words.group();
            Month named = named(Month.values(), word);
            if (word.matches("\\d{1,4}(ST|ND|RD|TH)?")) {
                numbers.add(word.replaceAll("\\D", ""));
            } else if (named != null && month == null) {
                month = named;
            } else if (named(DayOfWeek.values(), word) == null && !word.equals("AT")) {
                throw new DateTimeException("unknown word");
            }
        }
        if (month == null || numbers.size() != 2) {
            throw new DateTimeException("incomplete date");
        }
        int yearIndex = numbers.getFirst().length() == 4 ? 0 : 1;
        return LocalDate.of(year(numbers.get(yearIndex)), month, number(numbers.get(1 - yearIndex)));
    }

    private static <T extends Enum<T>> @Nullable T named(T[] values, String word) {
        return Arrays.stream(values).filter(value -> word.length() >= 3 && value.name().startsWith(word)).findFirst()
                .orElse(null);
    }
}
