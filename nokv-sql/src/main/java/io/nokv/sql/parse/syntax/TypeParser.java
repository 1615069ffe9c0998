package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.avatica.util.TimeUnit;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for type names and typed literals. It reduces the spellings of a type to one {@link TypeName}. */
final class TypeParser {
    private static final Map<String, String> SYNONYMS = Map.ofEntries(Map.entry("SMALLINT", "int2"),
            Map.entry("INT", "int4"), Map.entry("INTEGER", "int4"), Map.entry("BIGINT", "int8"),
            Map.entry("REAL", "float4"), Map.entry("DOUBLE", "float8"), Map.entry("DEC", "numeric"),
            Map.entry("DECIMAL", "numeric"), Map.entry("BOOLEAN", "bool"), Map.entry("CHAR", "character"),
            Map.entry("NCHAR", "character"), Map.entry("VARBINARY", "bytea"), Map.entry("DATETIME", "timestamp"));
    /** The words that continue a type name after its first word. */
    private static final Set<String> LATER_WORDS = Keywords
            .words("PRECISION VARYING CHARACTER CHAR WITH WITHOUT LOCAL TIME ZONE");
    /** The types that may stand before a {@code ?}, which is an operator after any other name. */
    private static final Set<String> TIME_TYPES = Keywords.words("DATE TIME TIMESTAMP TIMESTAMPTZ INTERVAL");
    private static final Set<String> STANDARD_UNITS = Keywords.words("YEAR MONTH DAY HOUR MINUTE SECOND");
    private static final Set<String> OTHER_UNITS = Keywords
            .words("YEARS MONTHS DAYS HOURS MINUTES SECONDS WEEK WEEKS QUARTER QUARTERS");
    /** The digits of an interval's leading field. Calcite's default is 2, and PostgreSQL has no such limit. */
    private static final int LEADING_PRECISION = 9;
    private static final int MAX_REAL_BITS = 24;
    private static final int MAX_DIMENSIONS = 6;

    private final TokenStream in;

    TypeParser(TokenStream in) {
        this.in = in;
    }

    /** Reads a type name with its modifiers and array bounds. */
    TypeName type() {
        TypeName element = scalar();
        int dimensions = 0;
        while (in.is("[") || in.is("ARRAY")) {
            in.limit(++dimensions, MAX_DIMENSIONS, "array dimensions");
            in.accept("ARRAY");
            if (in.accept("[")) {
                in.integer();
                in.expect("]");
            }
        }
        return new TypeName(element.name(), element.modifiers(), dimensions, element.fields(),
                in.span(element.position()));
    }

    /** Reads the type of {@code {fn CONVERT(value, type)}}, which may have the prefix SQL_. */
    TypeName jdbcType() {
        if (!in.key().startsWith("SQL_")) {
            return type();
        }
        Token token = in.next();
        String key = token.key().substring("SQL_".length());
        return TypeName.of(key.equals("CHAR") ? "bpchar" : SYNONYMS.getOrDefault(key, key.toLowerCase(Locale.ROOT)),
                token.position());
    }

    /** Returns whether a token is the name of a built-in type. */
    boolean isTypeKeyword(int ahead) {
        Token token = in.peek(ahead);
        return token.isName() && (TypeNames.startsLiteral(token.value()) || SYNONYMS.containsKey(token.key())
                || token.key().equals("CHARACTER") || token.key().equals("NATIONAL"));
    }

    private TypeName scalar() {
        SqlParserPos start = in.position();
        in.acceptUnlisted("PG_CATALOG", ".");
        in.reject("SETOF");
        in.acceptUnlisted("NATIONAL");
        if (!in.isName(0) && !in.is("ANY")) {
            throw in.error("a type name");
        }
        String key = in.key();
        String name = SYNONYMS.getOrDefault(key, String.join(".", in.objectName().names));
        if (key.equals("DOUBLE")) {
            in.accept("PRECISION");
        } else if (in.is("VARYING") && (name.equals("character") || name.equals("binary") || name.equals("bit"))) {
            in.next();
            name = name.equals("character") ? "varchar" : name.equals("bit") ? "varbit" : "bytea";
        }
        List<Integer> modifiers = modifiers();
        SqlIntervalQualifier fields = null;
        switch (name) {
            case "character" -> {
                name = "bpchar";
                modifiers = modifiers.isEmpty() ? List.of(1) : modifiers;
                characterSet();
            }
            case "varchar" -> characterSet();
            case "float" -> {
                name = modifiers.isEmpty() ? name : modifiers.getFirst() <= MAX_REAL_BITS ? "float4" : "float8";
                modifiers = List.of();
            }
            case "time", "timestamp" -> name += hasTimeZone() ? "tz" : "";
            case "interval" -> fields = isStandardIntervalUnit() || (isIntervalUnit(0) && in.is(1, ")"))
                    ? intervalFields()
                    : null;
            default -> {
            }
        }
        return new TypeName(name, modifiers, 0, fields, in.span(start));
    }

    private void characterSet() {
        if (in.acceptUnlisted("CHARACTER", "SET")) {
            SqlIdentifier name = in.label();
            if (!name.getSimple().replace("-", "").equalsIgnoreCase("UTF8")) {
                throw in.unsupported("CHARACTER SET " + name, name.getParserPosition());
            }
        }
    }

    private boolean hasTimeZone() {
        return !in.acceptUnlisted("WITHOUT", "TIME", "ZONE")
                && (in.acceptUnlisted("WITH", "TIME", "ZONE") || in.acceptUnlisted("WITH", "LOCAL", "TIME", "ZONE"));
    }

    private List<Integer> modifiers() {
        if (!in.acceptUnlisted("(")) {
            return List.of();
        }
        List<Integer> modifiers = in.list(() -> {
            int sign = in.accept("-") ? -1 : 1;
            Long value = in.integer();
            if (value == null) {
                throw in.error("an integer");
            }
            return sign * (int) Math.min(value, Integer.MAX_VALUE);
        });
        in.expect(")");
        return modifiers;
    }

    /** Returns whether a type name and a string or parameter come next. */
    boolean isLiteral() {
        int first = in.isAhead("PG_CATALOG", ".") ? 2 : 0;
        Token type = in.peek(first);
        if (!isTypeKeyword(first)) {
            return false;
        }
        int at = skipWords(first + 1);
        if (in.is(at, "(") && in.peek(at + 1).kind() == Token.Kind.NUMBER) {
            at += in.is(at + 2, ",") ? 4 : 2;
            if (!in.is(at, ")")) {
                return false;
            }
            at = skipWords(at + 1);
        }
        if (type.key().equals("INTERVAL") && (in.is(at, "-") || in.is(at, "+"))) {
            return in.peek(at + 1).kind() == Token.Kind.STRING && isIntervalUnit(at + 2);
        }
        Token value = in.peek(at);
        return value.kind() == Token.Kind.STRING || value.kind() == Token.Kind.NUMBERED_PARAMETER
                || (value.isParameter() && TIME_TYPES.contains(type.key()));
    }

    private int skipWords(int from) {
        int at = from;
        while (at < from + 4 && LATER_WORDS.contains(in.peek(at).key())) {
            at++;
        }
        return at;
    }

    /** Reads a typed literal, such as {@code DATE '2026-01-01'}. */
    SqlNode literal() {
        boolean unlimited = (in.is("CHAR") || in.is("CHARACTER")) && in.peek(1).kind() == Token.Kind.STRING;
        TypeName type = scalar();
        return literalOf(unlimited ? TypeName.of("bpchar", type.position()) : type);
    }

    /** Reads the string or parameter after a type name, and the fields of an interval. */
    SqlNode literalOf(TypeName type) {
        if (in.peek().isParameter()) {
            SqlNode parameter = in.parameter();
            return TypeNames.cast(parameter, type, in.span(type.position()));
        }
        if (!type.name().equals("interval")) {
            String text = in.string();
            return TypeNames.literal(type, text, in.span(type.position()));
        }
        int sign = !in.accept("+") && in.accept("-") ? -1 : 1;
        String text = in.string();
        // PostgreSQL reads "days" as an alias in INTERVAL '1 day' days.
        if (isStandardIntervalUnit() || (isIntervalUnit(0) && text.chars().noneMatch(Character::isLetter))) {
            SqlIntervalQualifier fields = intervalFields();
            return SqlLiteral.createInterval(sign, text, fields, in.span(type.position()));
        }
        SqlNode interval = TypeNames.literal(type, text, in.span(type.position()));
        return sign < 0 ? Operators.prefix("-", type.position(), interval) : interval;
    }

    boolean isStandardIntervalUnit() {
        return STANDARD_UNITS.contains(in.key());
    }

    boolean isIntervalUnit(int ahead) {
        String key = in.peek(ahead).key();
        return STANDARD_UNITS.contains(key) || OTHER_UNITS.contains(key);
    }

    /** Reads the fields of an interval, such as {@code DAY(3) TO SECOND}. */
    SqlIntervalQualifier intervalFields() {
        SqlParserPos start = in.position();
        TimeUnit first = intervalUnit();
        List<Integer> precisions = modifiers();
        int fraction = precisions.size() > 1 ? precisions.get(1) : RelDataType.PRECISION_NOT_SPECIFIED;
        TimeUnit last = null;
        if (in.is("TO") && isIntervalUnit(1)) {
            in.next();
            last = intervalUnit();
            boolean ofDays = first.compareTo(TimeUnit.DAY) >= 0 && last.compareTo(TimeUnit.SECOND) <= 0;
            if (ofDays ? first.compareTo(last) >= 0 : (first != TimeUnit.YEAR || last != TimeUnit.MONTH)) {
                throw in.invalid("an interval cannot have the fields " + first + " TO " + last, start)
                        .withHint("use a range such as YEAR TO MONTH or DAY TO SECOND");
            }
            fraction = modifiers().stream().findFirst().orElse(fraction);
        }
        int leading = precisions.isEmpty() ? LEADING_PRECISION : precisions.getFirst();
        return new SqlIntervalQualifier(first, leading, last, fraction, in.span(start));
    }

    private TimeUnit intervalUnit() {
        if (!isIntervalUnit(0)) {
            throw in.error("YEAR, MONTH, DAY, HOUR, MINUTE or SECOND");
        }
        String key = in.next().key();
        return TimeUnit.valueOf(key.endsWith("S") ? key.substring(0, key.length() - 1) : key);
    }
}
