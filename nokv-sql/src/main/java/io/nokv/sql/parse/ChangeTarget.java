package io.nokv.sql.parse;

import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.error.Suggestions;
import io.nokv.sql.pgcatalog.PredicateText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDelete;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlInsert;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlMerge;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlUpdate;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.jspecify.annotations.Nullable;

/** The table that a change names: a table of the namespace, or a temporary or permanent one. */
final class ChangeTarget {
    /** Pairs of columns that set the same thing. */
    private static final List<List<String>> SYNONYMS = List.of(List.of("atime", "atime_ns"),
            List.of("mtime", "mtime_ns"), List.of("ctime", "ctime_ns"), List.of("path", "name"),
            List.of("content", "location"), List.of("content", "version_id"), List.of("content", "etag"),
            List.of("content", "checksum"));

    private final SqlNode written;
    private final SqlIdentifier name;
    private final SqlIdentifier alias;
    private final RelationResolver relations;
    private final @Nullable TableDefinition definition;
    private final @Nullable NamespaceTable table;
    private boolean overridesIdentity;

    /** @param change an INSERT, UPDATE, DELETE or MERGE */
    ChangeTarget(SqlNode change, RelationResolver relations) {
        this.relations = relations;
        written = switch (change) {
            case SqlInsert insert -> insert.getTargetTable();
            case SqlUpdate update -> update.getTargetTable();
            case SqlMerge merge -> merge.getTargetTable();
            default -> ((SqlDelete) change).getTargetTable();
        };
        name = (SqlIdentifier) SqlUtil.stripAs(written);
        SqlIdentifier given = switch (change) {
            case SqlUpdate update -> update.getAlias();
            case SqlDelete delete -> delete.getAlias();
            case SqlMerge merge -> merge.getAlias();
            default -> written instanceof SqlCall as ? as.operand(1) : null;
        };
        definition = relations.target(name);
        table = definition == null ? namespaceTable() : null;
        alias = given == null ? new SqlIdentifier(tableName(), position()) : given;
    }

    private NamespaceTable namespaceTable() {
        String schema = name.names.size() == 1 ? Catalog.SCHEMA : name.names.getFirst();
        boolean ours = name.names.size() <= 2 && (schema.equalsIgnoreCase(Catalog.SCHEMA) || isOfAllMounts());
        for (NamespaceTable each : NamespaceTable.values()) {
            if (ours && each.tableName().equalsIgnoreCase(name.names.getLast())) {
                return each;
            }
        }
        if (name.names.size() <= 2 && Catalog.has(schema, name.names.getLast())) {
            throw SqlState.NOT_PERMITTED
                    .failure("the views in schema " + schema + " are read-only and cannot be changed", written);
        }
        throw SqlState.UNDEFINED_TABLE.failure("relation \"" + name + "\" does not exist", written);
    }

    /** Returns null unless it is a built-in table. */
    @Nullable
    NamespaceTable table() {
        return table;
    }

    @Nullable
    TableDefinition definition() {
        return definition;
    }

    SqlParserPos position() {
        return written.getParserPosition();
    }

    String tableName() {
        return definition != null ? definition.name() : Objects.requireNonNull(table).tableName();
    }

    /** Returns the columns without the system columns. */
    List<TableColumn> columns() {
        return definition != null
                ? definition.columns()
                : TableColumn.ordinary(Objects.requireNonNull(table).columns());
    }

    boolean isOfAllMounts() {
        return name.names.size() == 2 && name.names.getFirst().equalsIgnoreCase(Catalog.ALL_MOUNTS);
    }

    /** Removes the schema from the columns that repeat the table's qualified name. The planner reads the table from other schemas. */
    void unqualify(SqlNode clause) {
        if (name.names.size() != 2 || !alias.getSimple().equals(tableName())) {
            return;
        }
        clause.accept(new SqlBasicVisitor<Void>() {
            @Override
            public @Nullable Void visit(SqlIdentifier column) {
                if (column.names.size() == 3 && column.names.subList(0, 2).equals(name.names)) {
                    column.assignNamesFrom(column.getComponent(1, 3));
                }
                return null;
            }
        });
    }

    SqlIdentifier alias() {
        return new SqlIdentifier(alias.getSimple(), position());
    }

    SqlIdentifier column(String column) {
        return new SqlIdentifier(List.of(alias.getSimple(), column), position());
    }

    /** Returns the FROM item that finds the rows. With its schema, it cannot be hidden by an item of WITH. */
    SqlNode scan() {
        return in(definition != null
                ? TableDefinition.Form.NUMBERED.schema(definition)
                : isOfAllMounts() ? Catalog.ALL_MOUNTS : Catalog.SCHEMA);
    }

    SqlNode in(String schema) {
        return SqlStdOperatorTable.AS.createCall(position(),
                new SqlIdentifier(List.of(schema, tableName()), position()),
                alias());
    }

    /** Returns the change that finds its rows by {@link #scan} and sets these columns. */
    Change change(Change.Verb verb, List<TableColumn> given, boolean joined) {
        List<String> known = new ArrayList<>(table == null ? names(columns()) : ChangeRules.known(table));
        if (table == null) {
            known.add(TableDefinition.ROW_NUMBER);
        } else if (names(given).contains("xattrs")) {
            known.add("xattrs");
        }
        return new Change(verb, table, definition, List.copyOf(known), names(given), joined, null);
    }

    /** Returns the change of an {@link XattrPatch}. It has no known column {@code xattrs}. */
    Change patch(boolean joined) {
        return new Change(Change.Verb.UPDATE, table, null, ChangeRules.known(NamespaceTable.FILES), List.of("xattrs"),
                joined, null);
    }

    static List<String> names(List<TableColumn> columns) {
        return columns.stream().map(TableColumn::name).toList();
    }

    List<TableColumn> inserted(@Nullable SqlNodeList list) {
        if (isOfAllMounts()) {
            throw SqlState.NOT_PERMITTED.failure("cannot insert into a table that spans all mounts", written)
                    .withHint("use INSERT INTO "
                            + tableName() + ", and set the column \"mount\" to choose a mount");
        }
        List<TableColumn> columns = list == null ? columns() : named(list);
        if (table != null) {
            columns.forEach(column -> ChangeRules.requireInsertable(table, column, written));
        }
        return columns;
    }

    /** Returns the columns that an UPDATE sets. Object mappers also assign read-only columns, which become {@linkplain Change#UNCHANGED checks}. */
    List<TableColumn> updated(SqlNodeList list) {
        List<TableColumn> columns = named(list);
        if (table == null) {
            return columns;
        }
        if (columns.stream().noneMatch(column -> ChangeRules.isUpdatable(table, column))
                && !ChangeRules.OF_INODES.contains(table)) {
            throw SqlState.NOT_PERMITTED.failure("column " + columns.getFirst().name() + " of " + tableName()
                    + " cannot be changed", written);
        }
        return columns.stream().map(column -> ChangeRules.isUpdatable(table, column)
                ? column
                : TableColumn.of(Change.UNCHANGED + column.name(), Column.Type.BOOLEAN, 0, 0, false)).toList();
    }

    private Stream<TableColumn> assignable() {
        return Stream.concat((table == null ? columns() : table.columns()).stream(),
                table == NamespaceTable.FILES ? ContentColumn.TARGETS.stream() : Stream.empty());
    }

    private List<TableColumn> named(SqlNodeList list) {
        List<TableColumn> columns = new ArrayList<>();
        for (SqlNode node : list) {
            String column = ((SqlIdentifier) node).names.getLast();
            TableColumn found = assignable().filter(each -> each.name().equalsIgnoreCase(column)).findFirst()
                    .orElseThrow(() -> Suggestions.add(SqlState.UNDEFINED_COLUMN.failure(
                            "column \"" + column + "\" of relation \"" + tableName() + "\" does not exist", node),
                            "column", column, assignable().map(TableColumn::name)));
            if (columns.contains(found)) {
                throw SqlState.DUPLICATE_COLUMN
                        .failure("column " + column + " is assigned more than once", node);
            }
            columns.add(found);
        }
        for (List<String> same : SYNONYMS) {
            if (table != null && names(columns).containsAll(same)) {
                throw SqlState.DUPLICATE_COLUMN.failure("columns " + String.join(" and ", same)
                        + " represent the same value; set only one of them", list);
            }
        }
        return columns;
    }

    /** Applies the OVERRIDING clause of an INSERT. */
    void allow(ChangeClauses.@Nullable Overriding overriding) {
        overridesIdentity = overriding == ChangeClauses.Overriding.SYSTEM;
        if (overriding == ChangeClauses.Overriding.USER && definition != null && !definition.defaults().isEmpty()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("OVERRIDING USER VALUE is not supported; omit the identity column from the INSERT");
        }
    }

    /** Fails with 428C9 if a statement must leave a column to its sequence. */
    void requireAssignable(TableColumn column, boolean inserts) {
        if (definition != null && definition.generatedAlways().contains(column.name())
                && !(inserts && overridesIdentity)) {
            throw SqlState.GENERATED_ALWAYS.failure("column \"" + column.name() + "\" is GENERATED ALWAYS")
                    .withHint("use DEFAULT"
                            + (inserts ? " or OVERRIDING SYSTEM VALUE" : ""));
        }
    }

    /** Returns the value of an UPDATE, or the column's default in place of the keyword DEFAULT. */
    SqlNode value(SqlNode value, TableColumn column) {
        if (table == null || !column.name().startsWith(Change.UNCHANGED)) {
            return value(value, column, false);
        }
        TableColumn readOnly = assignable().filter(each -> column.name().equals(Change.UNCHANGED + each.name()))
                .findFirst().orElseThrow();
        return SqlStdOperatorTable.IS_NOT_DISTINCT_FROM.createCall(value.getParserPosition(), column(readOnly.name()),
                TreeRewriter.cast(value(value, readOnly, false), readOnly));
    }

    private SqlNode value(SqlNode value, TableColumn column, boolean inserts) {
        if (value.getKind() == SqlKind.DEFAULT) {
            return defaultOf(column, value.getParserPosition());
        }
        requireAssignable(column, inserts);
        return value;
    }

    /** As {@link #value}, for an INSERT. A literal NULL also selects the default of {@code mount} and {@code scope}; a computed NULL is an error. */
    SqlNode insertedValue(SqlNode value, TableColumn column) {
        return nullSelectsDefault(column) && SqlUtil.isNullLiteral(value, true)
                ? defaultOf(column, value.getParserPosition())
                : value(value, column, true);
    }

    /** Returns whether an inserted literal NULL selects the default of the column. */
    boolean nullSelectsDefault(TableColumn column) {
        return definition == null && table != NamespaceTable.MOUNTS
                && (column.name().equals("mount") || column.name().equals("scope"));
    }

    /** Returns the default of a column. In the namespace, NULL leaves the value to the server. */
    SqlNode defaultOf(TableColumn column, SqlParserPos position) {
        int at = definition == null ? -1 : definition.columnNames().indexOf(column.name());
        SqlNode planned = at < 0 ? null : relations.foreignDefault(definition, at);
        if (planned != null) {
            return planned;
        }
        String text = definition != null ? definition.defaults().get(column.name()) : switch (column.name()) {
            case "mount" -> "CURRENT_CATALOG";
            case "scope", "directory" -> Long.toString(Namespace.ROOT_INODE);
            case "after_version", "max_attempts", "retry_delay_ms", "quiet_ms" -> "0";
            case "retention_ms" -> Long.toString(JournalInfo.DEFAULT_RETENTION_MILLIS);
            case "max_bytes" -> Long.toString(JournalInfo.DEFAULT_MAX_BYTES);
            case "follow_path" -> "''";
            default -> null;
        };
        return text == null ? SqlLiteral.createNull(position) : relations.expression(text, List.of());
    }

    /** Returns the value that {@code excluded} has for a column that the INSERT omits, or null if it cannot be known before. */
    @Nullable
    SqlNode proposed(TableColumn column, List<String> given) {
        if (definition != null || column.name().equals("scope")) {
            return defaultOf(column, position());
        }
        String text = given.contains("inode") && table != NamespaceTable.XATTRS ? null : switch (column.name()) {
            case "size", "uid", "gid", "limit_bytes", "limit_inodes" -> "0";
            case "type" -> given.contains("target") ? null : "'FILE'";
            case "xattrs" -> "'{}'";
            case "atime", "mtime", "ctime" -> given.contains(column.name() + "_ns") ? null : "CURRENT_TIMESTAMP";
            default -> null;
        };
        return text == null ? null : relations.expression(text, List.of());
    }

    /** Returns the condition of a partial index of the table. */
    SqlNode predicateOf(TableDefinition.Index index) {
        TableDefinition owner = Objects.requireNonNull(definition);
        return relations.expression(Objects.requireNonNull(PredicateText.of(owner, index)), owner.columnNames());
    }

    /** Returns the columns of each unique key by the name of its constraint. */
    Map<String, List<String>> keys() {
        Map<String, List<String>> keys = new LinkedHashMap<>();
        if (table != null) {
            keys.put(tableName() + "_pk", names(columns().subList(0, table.keyColumns())));
        } else {
            Objects.requireNonNull(definition).uniqueKeys().forEach(index -> keys.put(index.name(),
                    names(index.columns().stream().map(columns()::get).toList())));
        }
        return keys;
    }
}
