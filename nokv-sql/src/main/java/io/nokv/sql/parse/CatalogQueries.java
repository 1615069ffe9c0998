package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.row.Trees;
import io.nokv.sql.typing.TypedCall;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * Gives a query that reads only system tables three of PostgreSQL's conventions, on which clients depend whatever the dialect is: the backslash
 * escapes in LIKE, each table has the hidden column {@code tableoid}, and a join lists the columns of a table in their order.
 */
public final class CatalogQueries extends SqlShuttle {
    /** The function that spells {@code public} as the session's information_schema does, and keeps other names. */
    public static final String STANDARD_SCHEMA = "nokv_standard_schema";

    private static final Set<SqlKind> EQUALITIES = Set.of(SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.IN,
            SqlKind.NOT_IN);
    private static final Set<String> SCHEMA_COLUMNS = Set.of("schema_name", "table_schema", "constraint_schema",
            "unique_constraint_schema",
            "sequence_schema", "udt_schema", "routine_schema", "specific_schema");

    /** The key in {@link #scope} of the only table of the innermost query. No alias is empty. */
    private static final String UNQUALIFIED = "";

    /** The system tables of the enclosing queries, by their aliases. */
    private Map<String, SystemTable> scope = Map.of();

    private final boolean readsInformationSchema;

    private CatalogQueries(boolean readsInformationSchema) {
        this.readsInformationSchema = readsInformationSchema;
    }

    /** Returns the rewritten query, or the same tree for any other statement. */
    public static SqlNode rewrite(SqlNode statement) {
        if (!statement.isA(SqlKind.QUERY)) {
            return statement;
        }
        Sources sources = new Sources();
        statement.accept(sources);
        return sources.system && !sources.other
                ? Objects.requireNonNull(inColumnOrder(statement).accept(new CatalogQueries(sources.standard)))
                : statement;
    }

    /** Orders a plain join with {@code pg_attribute}. PostgreSQL's plans use its index, and ADBC relies on the resulting order. */
    private static SqlNode inColumnOrder(SqlNode statement) {
        if (statement instanceof SqlSelect select && select.getFrom() instanceof SqlJoin join && !select.hasOrderBy()
                && !select.isDistinct() && select.getGroup() == null && select.getHaving() == null
                && select.getSelectList().stream().allMatch(item -> SqlUtil.stripAs(item) instanceof SqlIdentifier)) {
            String alias = aliasOfAttributes(join);
            if (alias == null) {
                return statement;
            }
            SqlParserPos position = select.getParserPosition();
            select.setOrderBy(SqlNodeList.of(new SqlIdentifier(List.of(alias, "attrelid"), position),
                    new SqlIdentifier(List.of(alias, "attnum"), position)));
        }
        return statement;
    }

    private static @Nullable String aliasOfAttributes(SqlNode from) {
        if (from instanceof SqlJoin join) {
            String left = aliasOfAttributes(join.getLeft());
            return left != null ? left : aliasOfAttributes(join.getRight());
        }
        // A list of aliases could rename the columns.
        boolean isPlain = !(from instanceof SqlCall call) || call.operandCount() == 2;
        SystemTable table = isPlain && SqlUtil.stripAs(from) instanceof SqlIdentifier name ? table(name) : null;
        return table != null && table.name().equals("pg_attribute") ? SqlValidatorUtil.alias(from) : null;
    }

    private static @Nullable SystemTable table(SqlIdentifier name) {
        int size = name.names.size();
        return SystemTable.find(size == 1 ? null : name.names.get(size - 2), name.names.getLast());
    }

    /** Finds out which kinds of tables a query reads. */
    private static final class Sources extends SqlBasicVisitor<@Nullable Void> {
        private final Set<String> commonTables = new HashSet<>();
        private boolean system;
        private boolean other;
        private boolean standard;

        @Override
        public @Nullable Void visit(SqlCall call) {
            if (call instanceof SqlWithItem item) {
                commonTables.add(item.name.getSimple());
            } else if (call instanceof SqlSelect select && select.getFrom() != null) {
                add(select.getFrom());
            } else if (call.getKind() == SqlKind.EXPLICIT_TABLE) {
                add(call.operand(0));
            } else {
                FunctionOperator operator = FunctionOperator.find(call.getOperator().getName());
                other |= operator != null && operator.function() != TableFunction.GENERATE_SERIES;
            }
            return other ? null : super.visit(call);
        }

        private void add(SqlNode from) {
            if (from instanceof SqlJoin join) {
                add(join.getLeft());
                add(join.getRight());
            } else if (from instanceof SqlIdentifier name && !commonTables.contains(name.toString())) {
                SystemTable found = table(name);
                system |= found != null;
                standard |= found != null && found.schema().equalsIgnoreCase("information_schema");
                other |= found == null;
            } else if (from.isA(Set.of(SqlKind.AS, SqlKind.SNAPSHOT, SqlKind.TABLE_REF))) {
                add(((SqlCall) from).operand(0));
            }
        }
    }

    @Override
    public @Nullable SqlNode visit(SqlCall call) {
        Map<String, SystemTable> outer = scope;
        if (call instanceof SqlSelect select && select.getFrom() != null) {
            scope = new HashMap<>(outer);
            declare(select.getFrom());
            SqlNode only = select.getFrom().getKind() == SqlKind.AS
                    ? ((SqlCall) select.getFrom()).operand(1)
                    : select.getFrom();
            scope.compute(UNQUALIFIED,
                    (_, _) -> only instanceof SqlIdentifier name ? scope.get(name.names.getLast()) : null);
            select.getSelectList().replaceAll(item -> tableOf(item) == null
                    ? item
                    : SqlStdOperatorTable.AS.createCall(item.getParserPosition(), item,
                            new SqlIdentifier("tableoid", item.getParserPosition())));
        }
        SqlCall visited = (SqlCall) Objects
                .requireNonNull(call.getKind() == SqlKind.AS ? visitAliased(call) : super.visit(call));
        scope = outer;
        if (readsInformationSchema && visited.isA(EQUALITIES)
                && isSchemaColumn(visited.operand(0)) != isSchemaColumn(visited.operand(1))
                && visited.getOperandList().stream().noneMatch(operand -> operand.isA(SqlKind.QUERY))) {
            return visited.getOperator().createCall(visited.getParserPosition(),
                    visited.getOperandList().stream().map(CatalogQueries::standardSchema).toList());
        }
        return visited.getKind() == SqlKind.LIKE && visited.operandCount() == 2
                ? visited.getOperator().createCall(visited.getParserPosition(), visited.operand(0), visited.operand(1),
                        SqlLiteral.createCharString("\\", visited.getParserPosition()))
                : visited;
    }

    /** Returns whether a node may be a column of information_schema that names a schema. */
    public static boolean isSchemaColumn(SqlNode node) {
        return node instanceof SqlIdentifier name
                && SCHEMA_COLUMNS.contains(name.names.getLast().toLowerCase(Locale.ROOT));
    }

    /** Makes a schema's name match in both of its spellings: over JDBC, information_schema has PUBLIC where all other sources have public. */
    private static SqlNode standardSchema(SqlNode name) {
        return name instanceof SqlNodeList list
                ? new SqlNodeList(list.stream().map(CatalogQueries::standardSchema).toList(), list.getParserPosition())
                : Trees.call(STANDARD_SCHEMA, name.getParserPosition(), List.of(name));
    }

    /** An alias is no column reference, even if it is {@code tableoid}. */
    private SqlNode visitAliased(SqlCall call) {
        call.setOperand(0, call.operand(0).accept(this));
        return call;
    }

    private void declare(SqlNode from) {
        if (from instanceof SqlJoin join) {
            declare(join.getLeft());
            declare(join.getRight());
            return;
        }
        boolean aliased = from.getKind() == SqlKind.AS;
        if ((aliased ? ((SqlCall) from).operand(1) : from) instanceof SqlIdentifier alias) {
            SystemTable table = (aliased ? ((SqlCall) from).operand(0) : from) instanceof SqlIdentifier name
                    ? table(name)
                    : null;
            scope.compute(alias.names.getLast(), (_, _) -> table == null || table.isView() ? null : table);
        }
    }

    /** Returns the table whose {@code tableoid} the node names, or null. */
    private @Nullable SystemTable tableOf(SqlNode node) {
        return node instanceof SqlIdentifier name && name.names.size() <= 2 && name.names.getLast().equals("tableoid")
                ? scope.get(name.isSimple() ? UNQUALIFIED : name.names.getFirst())
                : null;
    }

    @Override
    public SqlNode visit(SqlIdentifier name) {
        SystemTable table = tableOf(name);
        return table != null
                ? TypedCall.cast(SqlLiteral.createExactNumeric(Long.toString(table.oid()), name.getParserPosition()),
                        Column.Type.OID)
                : name;
    }
}
