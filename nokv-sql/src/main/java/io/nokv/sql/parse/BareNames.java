package io.nokv.sql.parse;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSyntax;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/**
 * The choice between a column and a value that is written without parentheses. A quoted or qualified name is always a column. A <i>keyword</i>, such as
 * {@code user}, is the function, as in PostgreSQL. A <i>constant</i>, {@code pi} or {@code unknown}, is an extension, and so yields to a column.
 *
 * <p>Code that creates an identifier for a user's column must qualify it, or give it a quoted position.
 */
public final class BareNames {
    /** The expression for each constant that no column can hide. */
    private static final Map<String, String> CONSTANTS = Map.of("pi", "pi()", "unknown", "CAST(NULL AS boolean)");

    private BareNames() {}

    /** Returns the lower-case word, or an empty string if the name is known to be a column. */
    private static String word(SqlIdentifier name) {
        return name.isSimple() && !name.getParserPosition().isQuoted() && !name.isComponentQuoted(0)
                ? name.getSimple().toLowerCase(Locale.ROOT)
                : "";
    }

    /** Returns whether a name is a function even if a column has that name. */
    public static boolean isKeyword(SqlIdentifier name) {
        return constant(name) == null
                && OperatorTable.named(word(name)).stream().anyMatch(each -> each.getSyntax() == SqlSyntax.FUNCTION_ID);
    }

    /** Returns the text of the value that a name has if it is not a column, or null if it is no constant. */
    public static @Nullable String constant(SqlIdentifier name) {
        return CONSTANTS.get(word(name));
    }

    /** Returns whether a name is the keyword LOCALTIMESTAMP, whose type depends on the dialect. */
    public static boolean isLocalTimestamp(SqlIdentifier name) {
        return word(name).equals("localtimestamp");
    }

    /** Returns whether Calcite may take a name for a function. */
    static boolean mayBeFunction(SqlIdentifier name) {
        return !word(name).isEmpty();
    }

    /** Returns a call with the value of the constant {@code unknown}, or null for any other name. */
    static @Nullable SqlCall unknown(SqlIdentifier name) {
        SqlParserPos at = name.getParserPosition();
        return word(name).equals("unknown")
                ? SqlStdOperatorTable.NOT.createCall(at, SqlLiteral.createUnknown(at))
                : null;
    }

    /** Marks the constants that are input or output columns in the clauses after FROM. Requires that FROM is validated. */
    static void markInClauses(SqlSelect select, SqlValidatorScope scope) {
        markColumns(select.getSelectList(), scope);
        // As a literal, the constant gives its column no name.
        select.getSelectList().replaceAll(item -> item instanceof SqlIdentifier name && unknown(name) != null
                ? SqlLiteral.createUnknown(name.getParserPosition())
                : item);
        markColumns(select.getWhere(), scope);
        markColumns(select.getWindowList(), scope);
        for (SqlNode clause : new SqlNode[]{select.getGroup(), select.getHaving(), select.getQualify(),
                select.getOrderList()}) {
            mark(clause, name -> isColumn(name, scope) || isAlias(name, select));
        }
    }

    /** Marks the constants below a node that are columns of a scope. This includes subqueries, which also see those columns. */
    static void markColumns(@Nullable SqlNode node, SqlValidatorScope scope) {
        mark(node, name -> isColumn(name, scope));
    }

    private static boolean isColumn(SqlIdentifier name, SqlValidatorScope scope) {
        return !scope
                .findQualifyingTableNames(name.getSimple(), name, scope.getValidator().getCatalogReader().nameMatcher())
                .isEmpty();
    }

    /** Returns whether an item of the select list has this name after AS. */
    private static boolean isAlias(SqlIdentifier name, SqlSelect select) {
        return select.getSelectList().stream().anyMatch(item -> item instanceof SqlCall as && as.getKind() == SqlKind.AS
                && as.operand(1).toString().equalsIgnoreCase(name.getSimple()));
    }

    private static void mark(@Nullable SqlNode node, Predicate<SqlIdentifier> isColumn) {
        switch (node) {
            case SqlIdentifier name when constant(name) != null && isColumn.test(name) ->
                name.setNames(name.names, List.of(name.getParserPosition().withQuoting(true)));
            case SqlNodeList list -> list.forEach(each -> mark(each, isColumn));
            case SqlCall call -> call.getOperandList().forEach(each -> mark(each, isColumn));
            case null, default -> {
            }
        }
    }
}
