package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.CompetingColumns;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.SourceColumn;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.TypedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.DelegatingScope;
import org.apache.calcite.sql.validate.ListScope;
import org.apache.calcite.sql.validate.SqlMoniker;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql.validate.SqlValidatorTable;
import org.jspecify.annotations.Nullable;

/**
 * The choice between ordinary and system columns, for the names of one query. A name is searched from the innermost query outwards:
 *
 * <ol>
 * <li>Among the tables of one FROM clause, an ordinary column takes precedence.
 * <li>If no query has an ordinary column, the name means the innermost system column.
 * <li>If an outer query has one, the name means that column. It has then passed over a table, which is {@linkplain #passedOver reported}.
 * </ol>
 */
public final class ColumnResolver {
    private static final Set<String> SYSTEM_NAMES = Stream
            .concat(Stream.concat(ContentColumn.TARGETS.stream(), SourceColumn.ALL.stream()),
                    Stream.concat(Arrays.stream(NamespaceTable.values()).map(NamespaceTable::columns),
                            Arrays.stream(TableFunction.values()).map(TableFunction::columns)).flatMap(List::stream)
                            .filter(TableColumn::isSystem))
            .map(TableColumn::name).collect(Collectors.toUnmodifiableSet());

    private static final Set<SqlKind> COMPARISONS = Set.of(SqlKind.IN, SqlKind.NOT_IN, SqlKind.SOME, SqlKind.ALL);

    /** A name that means a column of the table {@code outer}, although the table {@code inner} is nearer and has a system column of that name. */
    public record PassedOver(SqlIdentifier name, String inner, String outer) {
        public SqlFailure failure() {
            String column = name.getSimple().toLowerCase(Locale.ROOT);
            return SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + column + "\" is ambiguous", name)
                    .withHint("write " + inner + "." + column + " for the system column of the subquery, or " + outer
                            + "." + column + " for the column of the outer query");
        }
    }

    private record SystemColumn(SqlValidatorNamespace table, String name) {}

    private final Map<SystemColumn, PassedOver> skipped = new LinkedHashMap<>();
    private final Set<SystemColumn> qualified = new HashSet<>();
    /** The names that are the only column in an item of a select list. */
    private final Set<SqlParserPos> selected = new HashSet<>();
    /** The names in the select lists of the subqueries of IN, ANY and ALL. */
    private final Set<SqlParserPos> compared = new HashSet<>();
    private @Nullable PassedOver selectedOuter;

    /**
     * Returns the first name that has passed over a system column, or null. A subquery that also names that column with its table, as in
     * {@code f.checksum = checksum}, distinguishes the two, unless it selects a value of the bare name alone.
     * Requires that the whole query is validated.
     */
    public @Nullable PassedOver passedOver() {
        return selectedOuter != null
                ? selectedOuter
                : skipped.entrySet().stream().filter(each -> !qualified.contains(each.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst().orElse(null);
    }

    /**
     * Notes the subqueries of IN, ANY and ALL in a statement, before it is validated. If one selects only an outer column, the comparison holds for
     * every row, so even a system column that does not compete is reported.
     */
    public void findComparisons(@Nullable SqlNode node) {
        if (node instanceof SqlNodeList list) {
            list.forEach(this::findComparisons);
        } else if (node instanceof SqlCall call) {
            if (call.isA(COMPARISONS)) {
                markCompared(call.getOperandList().getLast());
            }
            call.getOperandList().forEach(this::findComparisons);
        }
    }

    private void markCompared(@Nullable SqlNode query) {
        if (query instanceof SqlSelect select) {
            SystemColumnRewriter.namesIn(select.getSelectList())
                    .forEach(name -> compared.add(name.getParserPosition()));
        } else if (query instanceof SqlCall call && call.isA(SqlKind.QUERY)) {
            call.getOperandList().forEach(this::markCompared);
        }
    }

    /** Notes, before it is resolved, that a name is the only column in an item of a select list. */
    void markSelected(SqlIdentifier name) {
        selected.add(name.getParserPosition());
    }

    /** Returns the value of the system column that a name means, or null if it means an ordinary column or nothing. */
    @Nullable
    SqlNode systemColumn(SqlIdentifier name, SqlValidatorScope scope) {
        String column = name.names.getLast().toLowerCase(Locale.ROOT);
        if (name.names.size() > 2 || !SYSTEM_NAMES.contains(column)) {
            return null;
        }
        if (name.isSimple()) {
            return search(name, column, scope);
        }
        SqlValidatorNamespace table = table(name.names.getFirst(), scope);
        if (table == null || has(table, column) || !hasSystem(table, column)) {
            return null;
        }
        qualified.add(new SystemColumn(table, column));
        return value(name.names.getFirst(), column, name);
    }

    private @Nullable SqlNode search(SqlIdentifier name, String column, SqlValidatorScope innermost) {
        List<List<SqlValidatorNamespace>> owners = new ArrayList<>();
        for (SqlValidatorScope scope = innermost; scope instanceof DelegatingScope level; scope = level.getParent()) {
            List<SqlValidatorNamespace> tables = scope instanceof ListScope from ? from.getChildren() : List.of();
            for (SqlValidatorNamespace table : tables) {
                if (has(table, column)) {
                    owners.stream().flatMap(List::stream).filter(inner -> !tables.contains(inner))
                            .forEach(inner -> passOver(name, new SystemColumn(inner, column), table, innermost));
                    return null;
                }
            }
            owners.add(tables.stream().filter(table -> hasSystem(table, column)).toList());
        }
        List<SqlValidatorNamespace> nearest = owners.stream().filter(level -> !level.isEmpty()).findFirst()
                .orElse(List.of());
        if (nearest.size() > 1) {
            throw SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + column + "\" is ambiguous", name);
        }
        if (nearest.isEmpty()) {
            return null;
        }
        // An inner table with the same alias would capture the qualified name.
        String alias = alias(nearest.getFirst(), innermost);
        return nearest.getFirst().equals(table(alias, innermost)) ? value(alias, column, name) : null;
    }

    /** A stored view keeps its rows, so its names are not reported. */
    private void passOver(SqlIdentifier name, SystemColumn inner, SqlValidatorNamespace outer,
            SqlValidatorScope scope) {
        boolean isCompared = compared.contains(name.getParserPosition()) && selected.contains(name.getParserPosition());
        if (Dialect.ofView() == null
                && (isCompared || CompetingColumns.of(relationOf(inner.table, inner.name)).contains(inner.name))) {
            PassedOver found = new PassedOver(SqlNode.clone(name), alias(inner.table, scope), alias(outer, scope));
            skipped.putIfAbsent(inner, found);
            selectedOuter = selected.contains(name.getParserPosition()) ? found : selectedOuter;
        }
    }

    /** Returns the name of the built-in table or function from which a system column comes. */
    private static String relationOf(SqlValidatorNamespace table, String column) {
        SqlValidatorTable stored = table.getTable();
        if (SourceColumn.isLookedUp(column)) {
            return NamespaceTable.FILES.tableName();
        } else if (stored != null) {
            return stored.getQualifiedName().getLast().toLowerCase(Locale.ROOT);
        }
        SqlNode item = table.getEnclosingNode();
        while (item instanceof SqlCall call && !(call.getOperator() instanceof FunctionOperator)) {
            item = call instanceof SqlSelect select ? select.getFrom() : call.operand(0);
        }
        return (item instanceof SqlCall function
                ? function.getOperator().getName()
                : item instanceof SqlIdentifier name ? name.names.getLast() : "").toLowerCase(Locale.ROOT);
    }

    /** Returns the name of a table in its scope, which is generated if the query gives it none. */
    private static String alias(SqlValidatorNamespace table, SqlValidatorScope scope) {
        if (!(scope instanceof ListScope from && from.getChildren().contains(table))) {
            return alias(table, ((DelegatingScope) scope).getParent());
        }
        List<SqlMoniker> aliases = new ArrayList<>();
        from.findAliases(aliases);
        return aliases.get(from.getChildren().indexOf(table)).getFullyQualifiedNames().getLast();
    }

    /** Returns the names of the ordinary and system columns of a table. */
    static Stream<String> namesOf(SqlValidatorNamespace table) {
        return Stream.concat(
                table.getRowType().getFieldNames().stream().filter(field -> !TableColumn.isSystemField(field)),
                SYSTEM_NAMES.stream().filter(column -> hasSystem(table, column)));
    }

    static @Nullable SqlValidatorNamespace table(String alias, SqlValidatorScope scope) {
        SqlValidatorScope.ResolvedImpl resolved = new SqlValidatorScope.ResolvedImpl();
        scope.resolve(List.of(alias), scope.getValidator().getCatalogReader().nameMatcher(), false, resolved);
        return resolved.count() == 1 ? resolved.only().namespace : null;
    }

    /** A content column becomes a call on the row's mount and inode, to which the mount analysis adds the row's version. Any other is a field. */
    private static SqlNode value(String table, String column, SqlIdentifier written) {
        SqlParserPos at = written.getParserPosition().withQuoting(false);
        if (!SourceColumn.isLookedUp(column)) {
            return new SqlIdentifier(List.of(table, TableColumn.systemField(column)), at);
        }
        SqlNode name = SqlLiteral.createCharString(column, at);
        if (SourceColumn.named(column) != null) {
            // Each name of a hard-linked file has its own source path.
            name = SqlStdOperatorTable.CONCAT.createCall(at, name, new SqlIdentifier(List.of(table, "path"), at));
        }
        SqlNode text = FunctionOperator.CONTENT_OF.createCall(at, new SqlIdentifier(List.of(table, "mount"), at),
                new SqlIdentifier(List.of(table, "inode"), at), name);
        return ContentColumn.named(column) == ContentColumn.CONTENT ? TypedCall.cast(text, Column.Type.JSONB) : text;
    }

    private static boolean has(SqlValidatorNamespace table, String field) {
        return table.getRowType().getField(field, false, false) != null;
    }

    /** The content columns belong to {@code files}, and to each query that has its columns {@code mount} and {@code inode}. The source columns also need {@code path}. */
    private static boolean hasSystem(SqlValidatorNamespace table, String column) {
        if (!SourceColumn.isLookedUp(column)) {
            return has(table, TableColumn.systemField(column));
        }
        SqlValidatorTable stored = table.getTable();
        if (stored != null) {
            return isFiles(stored.getQualifiedName());
        }
        SqlNode source = table.resolve().getNode();
        return (source instanceof SqlWithItem item ? item.query : source) instanceof SqlSelect query
                && isOfFiles(query, table, "mount") && isOfFiles(query, table, "inode")
                && (SourceColumn.named(column) == null || isOfFiles(query, table, "path"));
    }

    private static boolean isOfFiles(SqlSelect query, SqlValidatorNamespace table, String column) {
        RelDataTypeField field = table.getRowType().getField(column, false, false);
        List<String> origin = field == null ? null : table.getValidator().getFieldOrigins(query).get(field.getIndex());
        return origin != null && origin.getLast().equalsIgnoreCase(column)
                && isFiles(origin.subList(0, origin.size() - 1));
    }

    private static boolean isFiles(List<String> table) {
        return table.equals(List.of(Catalog.SCHEMA, "files")) || table.equals(List.of(Catalog.ALL_MOUNTS, "files"));
    }
}
