package io.nokv.system.answers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSyntax;
import org.apache.calcite.sql.fun.SqlPosixRegexOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random mixes of operators are grouped as PostgreSQL groups them. PostgreSQL must derive the same tree from an expression and from NoKV's
 * tree of it, printed with all parentheses. It gets every operator for booleans, so that no mix fails for its types. {@code -Dnokv.steps}
 * sets the number of expressions.
 */
@Tag(Tier.SYSTEM)
final class PrecedenceTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", Tier.size(400, 20_000));
    private static final int MAX_OPERANDS = 6;
    /** In a condition, NoKV deliberately reads {@code a ~ b || c} as {@code a ~ (b || c)}. */
    private static final Pattern MATCH_BEFORE_CONCATENATION = Pattern.compile(" (~|!~\\*) .* \\|\\| ");
    private static final List<String> SYMBOLS = List.of("+", "-", "*", "/", "%", "^", "||", "&", "|", "#", "<<", "->",
            "->>", "@>", "~", "!~*", "~~", "~~*", "!~~", "!~~*");
    private static final List<String> INFIX = Stream.concat(SYMBOLS.stream(), Stream.of("=", "<>", "<", ">=", "AND",
            "AND", "OR", "OR", "LIKE", "NOT LIKE", "ILIKE", "SIMILAR TO", "IS DISTINCT FROM", "IS NOT DISTINCT FROM",
            "AT TIME ZONE", "OPERATOR(pg_catalog.*)", "BETWEEN ? AND", "NOT BETWEEN SYMMETRIC ? AND", "LIKE ? ESCAPE"))
            .toList();
    private static final List<String> PREFIX = List.of("-", "+", "NOT", "~", "@");
    private static final List<String> POSTFIX = List.of("IS NULL", "IS NOT TRUE", "NOTNULL", "::flag", "IN (a, b)",
            "NOT IN (a, b)", "= ANY (flags)", "< ALL (flags)");

    @Test
    void operatorsAreGroupedAsInPostgres() throws SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        try (PostgresServer server = PostgresServer.start(
                SourceTree.resolve("testing/system/target/postgres-precedence"),
                Map.of("fsync", "off", "shared_buffers", "16MB"));
                Connection postgres = server.connect(Map.of());
                PreparedStatement tree = postgres.prepareStatement("SELECT tree(?)")) {
            defineOperators(postgres);
            TestSeed.check(PrecedenceTest.class, random -> {
                int compared = 0;
                for (int i = 0; i < STEPS; i++) {
                    String expression = expression(random, 1 + random.nextInt(MAX_OPERANDS));
                    String expected = treeOf(tree, expression);
                    // Allowed: extensions, match-before-concatenation
                    // NoKV accepts more than PostgreSQL, for example a = b = c.
                    if (!expected.isEmpty() && !MATCH_BEFORE_CONCATENATION.matcher(expression).find()) {
                        assertEquals(expected, treeOf(tree, parenthesized(expression)), expression);
                        compared++;
                    }
                }
                System.out.println(compared + " of " + STEPS + " expressions compared");
                assertTrue(compared > STEPS / 2, "PostgreSQL accepted only " + compared);
            });
        }
    }

    private static void defineOperators(Connection postgres) throws SQLException {
        List<String> script = new ArrayList<>(List.of("CREATE DOMAIN flag AS bool",
                "CREATE TABLE t (a bool, b bool, c bool, d bool, flags bool[])",
                "CREATE FUNCTION unary(bool) RETURNS bool RETURN $1",
                "CREATE FUNCTION pg_catalog.similar_to_escape(bool) RETURNS bool RETURN $1",
                "CREATE FUNCTION pg_catalog.similar_to_escape(bool, bool) RETURNS bool RETURN $1",
                "CREATE FUNCTION pg_catalog.like_escape(bool, bool) RETURNS bool RETURN $1",
                "CREATE FUNCTION pg_catalog.timezone(bool, bool) RETURNS bool RETURN $1", """
                        CREATE FUNCTION tree(expression text) RETURNS text LANGUAGE plpgsql AS $$
                        BEGIN
                            EXECUTE 'CREATE OR REPLACE TEMP VIEW v AS SELECT 1 FROM t WHERE ' || expression;
                            RETURN pg_get_viewdef('v'::text);
                        EXCEPTION WHEN syntax_error THEN
                            RETURN '';
                        END $$"""));
        for (String symbol : SYMBOLS) {
            script.add(
                    "CREATE OPERATOR pg_catalog." + symbol + " (LEFTARG = bool, RIGHTARG = bool, FUNCTION = booleq)");
        }
        for (String symbol : List.of("-", "+", "~", "@")) {
            script.add("CREATE OPERATOR pg_catalog." + symbol + " (RIGHTARG = bool, FUNCTION = unary)");
        }
        try (Statement statement = postgres.createStatement()) {
            for (String sql : script) {
                statement.execute(sql);
            }
        }
    }

    /** Returns PostgreSQL's tree as text, or an empty string for a syntax error. */
    private static String treeOf(PreparedStatement tree, String expression) {
        try {
            tree.setString(1, expression);
            try (ResultSet result = tree.executeQuery()) {
                assertTrue(result.next());
                return result.getString(1);
            }
        } catch (SQLException e) {
            throw new AssertionError(expression, e);
        }
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String expression(Random random, int operands) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < operands; i++) {
            if (i > 0) {
                String infix = pick(INFIX, random);
                text.append(' ').append(
                        infix.contains("?") ? infix.replace("?", expression(random, 1 + random.nextInt(2))) : infix);
            }
            while (random.nextInt(4) == 0) {
                text.append(' ').append(pick(PREFIX, random));
            }
            text.append(' ').append(random.nextInt(10) == 0
                    ? "(" + expression(random, 2) + ")"
                    : pick(List.of("a", "b", "c", "d"), random));
            while (random.nextInt(5) == 0) {
                text.append(' ').append(pick(POSTFIX, random));
            }
        }
        return text.toString();
    }

    private static String parenthesized(String expression) {
        SqlNode query = ((ParsedStatement.Planned) StatementParser.parse("SELECT " + expression)).tree();
        return print(((SqlSelect) query).getSelectList().get(0));
    }

    private static String print(SqlNode node) {
        if (node instanceof SqlNodeList list) {
            return list.stream().map(PrecedenceTest::print).collect(Collectors.joining(", ", "(", ")"));
        }
        if (!(node instanceof SqlCall call)) {
            return node instanceof SqlDataTypeSpec type ? type.getTypeName().getSimple() : node.toString();
        }
        List<String> operands = call.getOperandList().stream().map(PrecedenceTest::print).toList();
        String name = switch (call.getOperator()) {
            case SqlPosixRegexOperator regex ->
                (regex.isNegated() ? "!~" : "~") + (regex.isCaseSensitive() ? "" : "*");
            case SqlOperator operator when operator.getKind() == SqlKind.CAST -> "::";
            case SqlOperator operator -> operator.getName().replace("nokv_at_time_zone", "AT TIME ZONE");
        };
        return "(" + switch (operands.size()) {
            case 1 -> call.getOperator().getSyntax() == SqlSyntax.POSTFIX
                    ? operands.get(0) + " " + name
                    : name + " " + operands.get(0);
            case 2 -> operands.get(0) + " " + name + " " + operands.get(1);
            default -> operands.get(0) + " " + name + " " + operands.get(1)
                    + (call.getKind() == SqlKind.BETWEEN ? " AND " : " ESCAPE ") + operands.get(2);
        } + ")";
    }
}
