package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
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
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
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
 * <li>Otherwise a system column of these tables takes precedence over the columns of outer queries.
 * </ol>
 *
 * <p>The stored text of a view has the rule of release 0.9.0 instead, in which a system column yields to an ordinary
 * column of an outer query. A new view is stored with its {@linkplain #contested contested names} qualified, so both
 * rules give it the same meaning, and a system column of a later release cannot change that meaning.
 */
public final class ColumnResolver {
    private static final Set<String> SYSTEM_NAMES = Stream
            .concat(Stream.concat(ContentColumn.TARGETS.stream(), SourceColumn.ALL.stream()),
                    Stream.concat(Arrays.stream(NamespaceTable.values()).map(NamespaceTable::columns),
                            Arrays.stream(TableFunction.values()).map(TableFunction::columns)).flatMap(List::stream)
                            .filter(TableColumn::isSystem))
            .map(TableColumn::name).collect(Collectors.toUnmodifiableSet());

    private static final Pattern SYSTEM_NAME = Pattern.compile("(?i)\\b(" + String.join("|", SYSTEM_NAMES) + ")\\b");
    private static final Pattern QUERY = Pattern.compile("(?i)\\b(select|values)\\b");

    private final boolean isStoredQuery;
    private final Map<SqlParserPos, SqlIdentifier> contested = new LinkedHashMap<>();

    /** The scope of the query that reads the view which is being validated, or null. The view's names cannot see it. */
    private @Nullable SqlValidatorScope aroundView;

    /** @param isStoredQuery whether the whole query is the stored text of a view */
    public ColumnResolver(boolean isStoredQuery) {
        this.isStoredQuery = isStoredQuery;
    }

    /** Runs the validation of a view that a query reads in a scope. */
    void inView(SqlValidatorScope around, Runnable validation) {
        SqlValidatorScope outer = aroundView;
        aroundView = around;
        try {
            validation.run();
        } finally {
            aroundView = outer;
        }
    }

    /** Returns whether a query can have {@link #contested} names. It may return true for a query that has none. */
    public static boolean mayBeContested(String query) {
        return QUERY.matcher(query).results().count() > 1 && SYSTEM_NAME.matcher(query).find();
    }

    /**
     * Returns the names outside views for which both a system column and an ordinary column of an outer query are in
     * scope. Each has its original position, and the alias of the table that it means. The alias is missing if the text
     * cannot name that table.
     */
    public Collection<SqlIdentifier> contested() {
        return contested.values();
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
        return value(name.names.getFirst(), column, name);
    }

    /** Fails with 42702 if a name that cannot be a system column, such as an argument in FROM, would pass over one. */
    void rejectPassedOver(SqlIdentifier name, SqlValidatorScope scope) {
        if (systemColumn(name, scope) != null && Dialect.ofView() == null
                && contested.containsKey(name.getParserPosition())) {
            throw SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + name + "\" is ambiguous", name)
                    .withHint("name the table of the outer query, or select the system column in a subquery");
        }
    }

    private @Nullable SqlNode search(SqlIdentifier name, String column, SqlValidatorScope innermost) {
        List<SqlValidatorNamespace> nearest = List.of();
        List<SqlValidatorNamespace> ordinary = List.of();
        for (SqlValidatorScope scope = innermost; ordinary.isEmpty() && scope instanceof DelegatingScope level
                && !scope.equals(aroundView); scope = level.getParent()) {
            List<SqlValidatorNamespace> tables = scope instanceof ListScope from ? from.getChildren() : List.of();
            ordinary = tables.stream().filter(table -> has(table, column)).toList();
            if (!ordinary.isEmpty()) {
                // The scope of a join has some of the tables of its own FROM clause.
                nearest = nearest.stream().filter(table -> !tables.contains(table)).toList();
            } else if (nearest.isEmpty()) {
                nearest = tables.stream().filter(table -> hasSystem(table, column)).toList();
            }
        }
        if (!nearest.isEmpty() && !ordinary.isEmpty()) {
            boolean yields = isStoredQuery || Dialect.ofView() != null;
            if (Dialect.ofView() == null) {
                noteContested(name, yields ? ordinary : nearest, innermost);
            }
            if (yields) {
                return null;
            }
        }
        if (nearest.size() > 1) {
            throw SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + column + "\" is ambiguous", name);
        }
        if (nearest.isEmpty()) {
            return null;
        }
        String alias = alias(nearest.getFirst(), innermost);
        if (nearest.getFirst().equals(table(alias, innermost))) {
            return value(alias, column, name);
        }
        if (!ordinary.isEmpty()) {
            throw SqlState.AMBIGUOUS_COLUMN.failure("column reference \"" + column + "\" is ambiguous", name)
                    .withHint("give the tables named " + alias + " different aliases");
        }
        // An inner table with the same alias would capture the qualified name.
        return null;
    }

    private void noteContested(SqlIdentifier name, List<SqlValidatorNamespace> meant, SqlValidatorScope scope) {
        String alias = alias(meant.getFirst(), scope);
        boolean canBeNamed = meant.size() == 1 && !SqlUtil.isGeneratedAlias(alias)
                && meant.getFirst().equals(table(alias, scope));
        contested.putIfAbsent(name.getParserPosition(),
                new SqlIdentifier(canBeNamed ? List.of(alias, name.getSimple()) : name.names,
                        name.getParserPosition()));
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
