package io.nokv.sql.relation;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The expansion of TABLESAMPLE into a subquery that filters rows by a hash of their key. */
final class TableSamples {
    private TableSamples() {}

    /** Returns whether the node is the parser's call of {@link DatasetFunctions#SAMPLED} with a table, a percentage and optionally a seed. */
    static boolean isSample(SqlNode node) {
        return node instanceof SqlCall call && call.getOperator().getName().equals(DatasetFunctions.SAMPLED);
    }

    /**
     * Returns the subquery of a sample.
     *
     * @param source the resolved table, with or without AS OF
     * @param number unique within the statement
     */
    static SqlNode expand(SqlCall sample, SqlNode source, int number, List<TableDefinition> defined) {
        SqlParserPos position = sample.getParserPosition();
        SqlNode table = source instanceof SqlSnapshot snapshot ? snapshot.getTableRef() : source;
        List<String> names = table instanceof SqlIdentifier name ? name.names : List.of("");
        List<SqlNode> items = List.of(SqlIdentifier.star(position));
        SqlNode from = source;
        List<String> key;
        TableDefinition own = defined.stream()
                .filter(each -> names.equals(List.of(TableDefinition.Form.ROWS.schema(each), each.name()))).findFirst()
                .orElse(null);
        if (own != null) {
            items = own.fields().stream()
                    .<SqlNode>map(field -> new SqlIdentifier(field.label(), position.withQuoting(true))).toList();
            from = new SqlIdentifier(List.of(TableDefinition.Form.NUMBERED.schema(own), own.name()), position);
            if (source instanceof SqlSnapshot snapshot) {
                from = new SqlSnapshot(position, from, snapshot.getPeriod());
            }
            key = List.of(TableDefinition.ROW_NUMBER);
        } else {
            NamespaceTable found = Stream.of(NamespaceTable.values())
                    .filter(each -> each.tableName().equalsIgnoreCase(names.getLast())).findFirst()
                    .orElseThrow(() -> SqlState.NOT_SUPPORTED.failure(
                            "TABLESAMPLE applies only to built-in tables such as files, and to your own tables"));
            items = Stream.concat(items.stream(), found.columns().stream().filter(TableColumn::isSystem)
                    .map(column -> new SqlIdentifier(column.fieldName(), position))).toList();
            // Without the mount, copies of a dataset in two mounts have the same sample of files.
            key = found.columns().subList(Math.min(1, found.keyColumns() - 1), found.keyColumns()).stream()
                    .map(TableColumn::name).toList();
        }
        List<SqlNode> parts = new ArrayList<>(List.of(SqlLiteral.createCharString("/", position)));
        if (sample.operandCount() == 2) {
            // The samples without REPEATABLE share one seed, and must still be independent.
            parts.add(SqlLiteral.createCharString(Integer.toString(number), position));
        }
        key.forEach(column -> parts.add(new SqlIdentifier(column, position)));
        List<SqlNode> arguments = new ArrayList<>(sample.getOperandList());
        arguments.set(0, Trees.call("concat_ws", position, parts));
        return select(items, from, sample.getOperator().createCall(position, arguments));
    }

    static SqlSelect select(List<SqlNode> items, SqlNode from, @Nullable SqlNode where) {
        SqlParserPos position = from.getParserPosition();
        return new SqlSelect(position, null, new SqlNodeList(items, position), from, where, null, null, null, null,
                null,
                null, null, null);
    }
}
