package io.nokv.sql.composite;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Assignments;
import io.nokv.sql.typing.TypedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.sql.SqlBasicCall;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.validate.DelegatingScope;
import org.apache.calcite.sql.validate.SqlNameMatcher;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/**
 * Converts row constructors and the whole rows of tables where they are values. A row becomes a JSON object in a JSON function, as in
 * {@code json_agg(t)}, and a {@code record} in a select list, a cast to text or {@code array_agg}. It can also be counted or tested for NULL.
 */
public final class WholeRows extends SqlBasicVisitor<@Nullable Void> {
    private static final Set<String> FUNCTIONS = Set.of("row_to_json", "to_json", "to_jsonb", "json_agg", "jsonb_agg",
            "json_build_object", "jsonb_build_object", "json_build_array", "jsonb_build_array", "json_object_agg",
            "jsonb_object_agg");

    private static final Set<String> RECORD_FUNCTIONS = Set.of("array_agg", "cast as text", "cast as varchar",
            Assignments.UNPADDED);

    private final SqlValidatorScope scope;

    private WholeRows(SqlValidatorScope scope) {
        this.scope = scope;
    }

    /** Changes the clauses of a query whose FROM has been validated. */
    public static void convert(SqlSelect select, SqlValidator validator) {
        WholeRows rows = new WholeRows(validator.getWhereScope(select));
        SqlNodeList items = select.getSelectList();
        for (int i = 0; i < items.size(); i++) {
            SqlNode item = items.get(i);
            SqlNode record = SqlUtil.stripAs(item) instanceof SqlIdentifier name && name.isStar()
                    ? null
                    : rows.recordOf(SqlUtil.stripAs(item));
            if (record != null) {
                SqlNode label = item.getKind() == SqlKind.AS
                        ? ((SqlCall) item).operand(1)
                        : item instanceof SqlIdentifier ? item : new SqlIdentifier("row", item.getParserPosition());
                items.set(i, SqlStdOperatorTable.AS.createCall(item.getParserPosition(), record, label));
            }
        }
        for (SqlNode clause : new SqlNode[]{select.getSelectList(), select.getWhere(), select.getGroup(),
                select.getHaving(), select.getOrderList()}) {
            if (clause != null) {
                clause.accept(rows);
            }
        }
    }

    /** Changes the row constructors that are columns of VALUES. */
    public static void convertValues(SqlCall values, SqlValidatorScope scope) {
        WholeRows rows = new WholeRows(scope);
        for (SqlNode each : values.getOperandList()) {
            if (each instanceof SqlCall row && row.getKind() == SqlKind.ROW) {
                for (int i = 0; i < row.operandCount(); i++) {
                    if (row.operand(i).getKind() == SqlKind.ROW) {
                        row.setOperand(i, rows.recordOf(row.operand(i)));
                    }
                }
            }
        }
    }

    @Override
    public @Nullable Void visit(SqlCall call) {
        if (call.isA(SqlKind.QUERY)) {
            return null;
        }
        if (call.operandCount() == 1 && call.getOperandList().getFirst() instanceof SqlIdentifier name) {
            SqlNode test = nullTest(call, name);
            if (test != null) {
                call.setOperand(0, test);
            }
        }
        if (call.operandCount() == 1 && RECORD_FUNCTIONS.contains(Trees.name(call))) {
            SqlNode record = recordOf(call.operand(0));
            if (record != null) {
                call.setOperand(0, record);
            }
        }
        if (FUNCTIONS.contains(Trees.name(call))) {
            for (int i = 0; i < call.operandCount(); i++) {
                SqlNode object = objectOf(call.operand(i));
                if (object != null) {
                    call.setOperand(i, object);
                    if (Trees.name(call).equals("json_agg")) {
                        ((SqlBasicCall) call).setOperator(
                                new CollectingAggregate(CollectingAggregate.Form.NOKV_JSON_AGG_ROWS));
                    }
                }
            }
        }
        return super.visit(call);
    }

    /** Returns a value that gives {@code count}, IS NULL or IS NOT NULL the result that a table's row would give, or null for any other call. */
    private @Nullable SqlNode nullTest(SqlCall call, SqlIdentifier name) {
        SqlParserPos position = name.getParserPosition().withQuoting(false);
        if (Trees.name(call).equals("count")) {
            // The first operand is NULL exactly if the whole row is.
            return ofTable(name, position) instanceof SqlCall row
                    ? call.getFunctionQuantifier() == null ? row.operand(0) : TypedCall.cast(row, Column.Type.JSONB)
                    : null;
        }
        if (!call.isA(Set.of(SqlKind.IS_NULL, SqlKind.IS_NOT_NULL))
                || !(ofTable(name, position) instanceof SqlCall row)) {
            return null;
        }
        // Both tests must hold for every column.
        SqlNode all = Trees.join(SqlStdOperatorTable.AND, position, IntStream.range(1, row.operandCount() / 2 + 1)
                .mapToObj(i -> call.getOperator().createCall(position, row.<SqlNode>operand(2 * i))).toList());
        SqlNode some = SqlLiteral.createBoolean(true, position);
        SqlNode none = SqlLiteral.createNull(position);
        boolean isNull = call.getKind() == SqlKind.IS_NULL;
        return new SqlCase(position, null, SqlNodeList.of(all), SqlNodeList.of(isNull ? none : some),
                isNull ? some : none);
    }

    /** Returns the {@code record} for a row constructor or a table's name, or null for any other expression. */
    private @Nullable SqlNode recordOf(SqlNode operand) {
        if (operand instanceof SqlIdentifier name && name.isSimple() && mayBeValue(name)) {
            return null;
        }
        if (!(objectOf(operand) instanceof SqlCall object)) {
            return null;
        }
        List<SqlNode> operands = new ArrayList<>(object.getOperandList());
        if (operand instanceof SqlCall row) {
            List<SqlNode> fields = fieldsOf(row);
            for (int i = 0; i < fields.size(); i++) {
                operands.set(2 * i + 2, Objects.requireNonNullElse(recordOf(fields.get(i)), fields.get(i)));
            }
        }
        return new TypedCall("nokv_record", RowValues::resolve).createCall(object.getParserPosition(), operands);
    }

    /** Returns whether a name can be a column of this or an outer query, or a function without parentheses. Either hides a table. */
    private boolean mayBeValue(SqlIdentifier name) {
        SqlValidator validator = scope.getValidator();
        for (SqlValidatorScope each = scope; each instanceof DelegatingScope inner; each = inner.getParent()) {
            if (!each.findQualifyingTableNames(name.getSimple(), name, validator.getCatalogReader().nameMatcher())
                    .isEmpty()) {
                return true;
            }
        }
        return NamespaceTable.isColumn(name.getSimple()) || validator.makeNullaryCall(name) != null;
    }

    private @Nullable SqlNode objectOf(SqlNode operand) {
        SqlParserPos position = operand.getParserPosition().withQuoting(false);
        if (operand.getKind() != SqlKind.ROW) {
            return operand instanceof SqlIdentifier name ? ofTable(name, position) : null;
        }
        List<SqlNode> operands = new ArrayList<>(List.of(SqlLiteral.createBoolean(true, position)));
        for (SqlNode field : fieldsOf((SqlCall) operand)) {
            operands.add(SqlLiteral.createCharString("f" + (operands.size() / 2 + 1), position));
            operands.add(Objects.requireNonNullElse(objectOf(field), field));
        }
        return new TypedCall("nokv_row", JsonBuilders.ROW).createCall(position, operands);
    }

    /** Returns the fields of a row constructor. In the dialect postgresql, {@code t.*} stands for the columns of the table. */
    private List<SqlNode> fieldsOf(SqlCall row) {
        boolean expands = Dialect.of(scope.getValidator().getTypeFactory()) == Dialect.POSTGRESQL;
        List<SqlNode> fields = new ArrayList<>();
        for (SqlNode field : row.getOperandList()) {
            if (expands && field instanceof SqlIdentifier name && name.isStar()
                    && objectOf(name) instanceof SqlCall table) {
                for (int i = 2; i < table.operandCount(); i += 2) {
                    fields.add(table.operand(i));
                }
            } else {
                fields.add(field);
            }
        }
        return fields;
    }

    /** Returns the row of the table that a name denotes, or null if it denotes a column or nothing. */
    private @Nullable SqlNode ofTable(SqlIdentifier name, SqlParserPos position) {
        SqlNameMatcher matcher = scope.getValidator().getCatalogReader().nameMatcher();
        List<String> table = name.isStar() ? name.skipLast(1).names : name.names;
        if (table.size() != 1
                || (!name.isStar() && !scope.findQualifyingTableNames(table.getFirst(), name, matcher).isEmpty())) {
            return null;
        }
        SqlValidatorScope.ResolvedImpl resolved = new SqlValidatorScope.ResolvedImpl();
        scope.resolve(table, matcher, false, resolved);
        if (resolved.count() != 1) {
            return null;
        }
        RelDataType row = resolved.only().namespace.getRowType();
        List<SqlNode> operands = new ArrayList<>(List.of(SqlLiteral.createBoolean(true, position)));
        if (resolved.only().rowType().isNullable()) {
            // An outer join supplies rows that are NULL as a whole.
            RelDataTypeField witness = row.getFieldList().stream().filter(field -> !field.getType().isNullable())
                    .findFirst()
                    .orElseThrow(() -> SqlState.NOT_SUPPORTED.failure("cannot use " + table.getFirst()
                            + " as a whole row on the nullable side of an outer join, because it has no NOT NULL column; "
                            + "select its columns instead"));
            operands.set(0, new SqlIdentifier(List.of(table.getFirst(), witness.getName()), position));
        }
        for (String column : row.getFieldNames()) {
            if (TableColumn.isSystemField(column)) {
                continue;
            }
            operands.add(SqlLiteral.createCharString(column, position));
            operands.add(new SqlIdentifier(List.of(table.getFirst(), column), position));
        }
        return new TypedCall("nokv_row", JsonBuilders.ROW).createCall(position, operands);
    }
}
