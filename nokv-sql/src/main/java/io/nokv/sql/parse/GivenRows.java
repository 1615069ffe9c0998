package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableColumn;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNumericLiteral;

/**
 * The rows of a long INSERT ... VALUES. Numbers, texts and parameters are taken as they are, for Calcite's validator and
 * converter cost a hundred times as much; other expressions, each once, are the fields of one row that is planned like any
 * other query.
 *
 * @param shared the expressions of that row, with the columns that they are for
 */
public record GivenRows(List<TableColumn> columns, List<List<Cell>> rows, List<SharedCell> shared) {
    /** Shorter ones are planned as they are. */
    static final int MIN_ROWS = 100;

    public sealed interface Cell {}

    /** @param value as the column has it, or null */
    public record Value(Object value) implements Cell {}

    /** @param index of the '?', from 0 */
    public record Parameter(int index) implements Cell {}

    /** @param field of the shared row */
    public record Shared(int field) implements Cell {}

    /** @param mount field with the mount of the row, in which a path has to be looked up; -1: the session's, or no matter */
    public record SharedCell(SqlNode expression, TableColumn column, int mount) {}

    /** @param ofNamespace whether a column called mount is the mount of the row */
    static GivenRows of(List<List<SqlNode>> given, List<TableColumn> columns, boolean ofNamespace) {
        List<List<Cell>> rows = new ArrayList<>(given.size());
        List<SharedCell> shared = new ArrayList<>();
        Map<String, Shared> known = new HashMap<>();
        int mount = ofNamespace ? columns.stream().map(TableColumn::name).toList().indexOf("mount") : -1;
        for (List<SqlNode> row : given) {
            List<Cell> cells = new ArrayList<>(row.size());
            for (int i = 0; i < row.size(); i++) {
                Cell cell = plain(row.get(i), columns.get(i));
                if (cell == null) {
                    int in = mount >= 0 && i != mount && readsNamespace(row.get(i))
                            ? shared(row.get(mount), columns.get(mount), -1, shared, known).field()
                            : -1;
                    cell = shared(row.get(i), columns.get(i), in, shared, known);
                }
                cells.add(cell);
            }
            rows.add(cells);
        }
        return new GivenRows(columns, rows, shared);
    }

    /** Returns whether the expression may contain a subquery, or a path other than the root of the row's mount. */
    private static boolean readsNamespace(SqlNode expression) {
        String text = expression.toString().toUpperCase(Locale.ROOT).replace("`", "").replace("INODE_OF('/')", "");
        return text.contains("INODE_OF") || text.contains("SELECT");
    }

    private static Shared shared(SqlNode expression, TableColumn column, int mount, List<SharedCell> shared,
            Map<String, Shared> known) {
        String text = column.name() + " " + mount + " " + expression;
        // Two parameters, or two random values, look the same.
        Shared before = text.indexOf('?') < 0 && !FunctionEffects.isVolatile(expression)
                ? known.get(text)
                : null;
        if (before != null) {
            return before;
        }
        shared.add(new SharedCell(expression, column, mount));
        Shared cell = new Shared(shared.size() - 1);
        known.put(text, cell);
        return cell;
    }

    /** Null for what a CAST has to look at. */
    private static Cell plain(SqlNode given, TableColumn column) {
        return switch (given) {
            case SqlDynamicParam parameter -> new Parameter(parameter.getIndex());
            case SqlNumericLiteral number when number.isInteger() -> whole(number, column);
            case SqlCharStringLiteral text when column.type() == org.apache.calcite.sql.type.SqlTypeName.VARCHAR ->
                new Value(text.getValueAs(String.class));
            case SqlLiteral literal when literal.getValue() == null -> new Value(null);
            default -> null;
        };
    }

    private static Cell whole(SqlNumericLiteral number, TableColumn column) {
        BigDecimal value = number.bigDecimalValue();
        return switch (column.type()) {
            case BIGINT -> value.toBigInteger().bitLength() < Long.SIZE ? new Value(value.longValue()) : null;
            case INTEGER -> value.toBigInteger().bitLength() < Integer.SIZE ? new Value(value.intValue()) : null;
            default -> null;
        };
    }
}
