package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.avatica.util.TimeUnit;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlLibraryOperators;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.fun.SqlTrimFunction;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for the functions whose arguments are not a plain list, such as CAST, EXTRACT and TRIM. */
final class KeywordFunctions {
    /** The tokens that start the clauses of the SQL/JSON functions. */
    static final Set<String> JSON_CLAUSES = Keywords
            .words(": VALUE RETURNING FORMAT PASSING NULL ABSENT WITH WITHOUT DEFAULT ERROR EMPTY TRUE FALSE KEEP OMIT");
    private static final Map<String, TimeUnit> UNITS = units();

    private final TokenStream in;
    private final ExpressionParser expressions;
    private final TypeParser types;

    KeywordFunctions(TokenStream in, ExpressionParser expressions, TypeParser types) {
        this.in = in;
        this.expressions = expressions;
        this.types = types;
    }

    private static Map<String, TimeUnit> units() {
        Map<String, TimeUnit> units = new HashMap<>(Map.of("dayofweek", TimeUnit.DOW, "dayofyear", TimeUnit.DOY,
                "centuries", TimeUnit.CENTURY, "millennia", TimeUnit.MILLENNIUM));
        for (TimeUnit unit : TimeUnit.values()) {
            String name = unit.name().toLowerCase(Locale.ROOT);
            units.put(name, unit);
            units.put(name + "s", unit);
        }
        return Map.copyOf(units);
    }

    /** Reads a call from its opening parenthesis. Returns null, with nothing consumed, for an ordinary function. */
    @Nullable
    SqlNode call(String name, SqlParserPos start) {
        Function<SqlParserPos, SqlNode> arguments = switch (name) {
            case "cast" -> this::cast;
            case "convert" -> types.isTypeKeyword(1) && (in.is(2, "(") || in.is(2, ",")) ? this::convert : null;
            case "extract" -> this::extract;
            case "position" -> this::position;
            case "substring" -> this::substring;
            case "overlay" -> this::overlay;
            case "trim" -> this::trim;
            case "translate" -> at -> SqlLibraryOperators.TRANSLATE3.createCall(at, expressions.expressions());
            case "floor" -> at -> rounded(SqlStdOperatorTable.FLOOR, at);
            case "ceil", "ceiling" -> at -> rounded(SqlStdOperatorTable.CEIL, at);
            case "timestampadd" -> at -> withUnit(SqlStdOperatorTable.TIMESTAMP_ADD, at);
            case "timestampdiff" -> at -> withUnit(SqlStdOperatorTable.TIMESTAMP_DIFF, at);
            case "normalize" -> this::normalize;
            case "json_object" -> this::jsonObject;
            case "treat", "try_cast", "safe_cast", "xmlconcat", "xmlelement", "xmlexists", "xmlforest",
                    "xmlparse", "xmlpi", "xmlroot", "xmlserialize", "json_exists", "json_query", "json_value",
                    "json_serialize", "json_objectagg", "json_arrayagg" ->
                throw in.unsupported(name.toUpperCase(Locale.ROOT), start);
            default -> null;
        };
        if (arguments == null) {
            return null;
        }
        in.expect("(");
        SqlNode call = arguments.apply(start);
        in.expect(")");
        return call;
    }

    private SqlNode cast(SqlParserPos start) {
        SqlNode value = expressions.expression();
        in.expect("AS");
        TypeName type = types.type();
        if (in.acceptUnlisted("FORMAT")) {
            SqlParserPos position = in.position();
            // Casts ignore the format, so only the formats that they read anyway are right.
            if (!"YYYY-MM-DD HH24:MI:SS".startsWith(in.string().toUpperCase(Locale.ROOT))) {
                throw in.unsupported("CAST with a FORMAT other than ISO 8601", position);
            }
        }
        return TypeNames.cast(value, type, in.span(start));
    }

    /** Reads {@code CONVERT(type, value)}. */
    private SqlNode convert(SqlParserPos start) {
        TypeName type = types.type();
        in.expect(",");
        return TypeNames.cast(expressions.expression(), type, start);
    }

    private SqlNode normalize(SqlParserPos start) {
        SqlNode text = expressions.expression();
        String form = "NFC";
        if (in.accept(",")) {
            if (!Set.of("NFC", "NFD", "NFKC", "NFKD").contains(in.key())) {
                throw in.error("NFC, NFD, NFKC or NFKD");
            }
            form = in.next().key();
        }
        return Calls.function("normalize", start, text, SqlLiteral.createCharString(form, start));
    }

    /** Reads PostgreSQL's arrays, or the standard's {@code key: value} pairs. */
    private SqlNode jsonObject(SqlParserPos start) {
        List<SqlNode> arguments = new ArrayList<>();
        boolean pairs = true;
        while (!in.is(")") && (arguments.isEmpty() || in.accept(","))) {
            arguments.add(expressions.expression());
            pairs &= arguments.size() > 1 || in.is(":") || in.is("VALUE");
            if (pairs) {
                if (!in.accept("VALUE")) {
                    in.expect(":");
                }
                arguments.add(expressions.expression());
            }
        }
        if (JSON_CLAUSES.contains(in.key())) {
            throw in.unsupported("this clause of JSON_OBJECT");
        }
        return Calls.function(pairs ? "nokv_json_object" : "json_object", start, arguments.toArray(SqlNode[]::new));
    }

    private SqlNode extract(SqlParserPos start) {
        SqlParserPos position = in.position();
        if (!in.isName(0) && !in.is(Token.Kind.STRING)) {
            throw in.error("a field, such as YEAR");
        }
        String field = in.next().value().toLowerCase(Locale.ROOT);
        if (!in.accept("FROM")) {
            in.expect(",");
        }
        SqlNode source = expressions.expression();
        TimeUnit unit = UNITS.get(field);
        return unit == null
                ? Calls.function("date_part", start, SqlLiteral.createCharString(field, position), source)
                : SqlStdOperatorTable.EXTRACT.createCall(start, new SqlIntervalQualifier(unit, null, position), source);
    }

    /** Reads a unit of time. The validator resolves other names, such as SQL_TSI_DAY. */
    private SqlNode unit() {
        SqlIdentifier name = in.identifier();
        TimeUnit unit = UNITS.get(name.getSimple().toLowerCase(Locale.ROOT));
        return unit == null
                ? new SqlIntervalQualifier(name.getSimple(), name.getParserPosition())
                : new SqlIntervalQualifier(unit, null, name.getParserPosition());
    }

    private SqlNode position(SqlParserPos start) {
        SqlNode first = expressions.above(Precedence.PATTERN);
        if (in.acceptUnlisted(",")) {
            return SqlStdOperatorTable.POSITION.createCall(start, expressions.expression(), first);
        }
        in.expect("IN");
        List<SqlNode> arguments = new ArrayList<>(List.of(first, expressions.expression()));
        if (in.acceptUnlisted("FROM")) {
            arguments.add(expressions.expression());
        }
        return SqlStdOperatorTable.POSITION.createCall(start, arguments);
    }

    private SqlNode substring(SqlParserPos start) {
        SqlNode text = expressions.above(Precedence.PATTERN);
        if (in.is("SIMILAR") && !in.is(1, "TO")) {
            in.next();
            SqlNode pattern = expressions.expression();
            in.expect("ESCAPE");
            return Calls.function("substring_similar", start, text, pattern, expressions.expression());
        }
        text = expressions.continued(text, Precedence.NONE);
        if (in.accept("FOR")) {
            SqlNode length = expressions.expression();
            SqlNode from = in.accept("FROM") ? expressions.expression() : Calls.integer(1, start);
            return SqlStdOperatorTable.SUBSTRING.createCall(start, text, from, length);
        }
        List<SqlNode> arguments = new ArrayList<>(List.of(text));
        addArgument(arguments, "FROM", true);
        addArgument(arguments, "FOR", false);
        return SqlStdOperatorTable.SUBSTRING.createCall(start, arguments);
    }

    private SqlNode overlay(SqlParserPos start) {
        List<SqlNode> arguments = new ArrayList<>(List.of(expressions.expression()));
        addArgument(arguments, "PLACING", true);
        addArgument(arguments, "FROM", true);
        addArgument(arguments, "FOR", false);
        return SqlStdOperatorTable.OVERLAY.createCall(start, arguments);
    }

    /** Reads an argument that follows a keyword or a comma. */
    private void addArgument(List<SqlNode> arguments, String keyword, boolean required) {
        if (in.accept(keyword) || in.accept(",")) {
            arguments.add(expressions.expression());
        } else if (required) {
            throw in.error();
        }
    }

    private SqlNode trim(SqlParserPos start) {
        SqlTrimFunction.Flag side = SqlTrimFunction.Flag.BOTH;
        if ((in.is("BOTH") || in.is("LEADING") || in.is("TRAILING")) && !in.is(1, ")")) {
            side = SqlTrimFunction.Flag.valueOf(in.next().key());
        }
        SqlNode characters = null;
        boolean from = in.accept("FROM");
        SqlNode text = expressions.expression();
        if (!from && in.accept("FROM")) {
            characters = text;
            text = expressions.expression();
        } else if (in.accept(",")) {
            characters = expressions.expression();
        }
        return SqlStdOperatorTable.TRIM.createCall(start, side.symbol(start),
                characters == null ? SqlLiteral.createCharString(" ", start) : characters, text);
    }

    private SqlNode rounded(SqlOperator operator, SqlParserPos start) {
        SqlNode value = expressions.expression();
        return in.accept("TO") ? operator.createCall(start, value, unit()) : operator.createCall(start, value);
    }

    private SqlNode withUnit(SqlOperator operator, SqlParserPos start) {
        SqlNode unit = unit();
        in.expect(",");
        SqlNode first = expressions.expression();
        in.expect(",");
        return operator.createCall(start, unit, first, expressions.expression());
    }
}
