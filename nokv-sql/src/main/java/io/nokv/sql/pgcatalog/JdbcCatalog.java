package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.SystemColumnList;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.expr.JdbcType;
import io.nokv.sql.expr.Like;
import io.nokv.sql.pgcatalog.Relation.Attribute;
import io.nokv.sql.pgcatalog.Relation.Kind;
import java.sql.DatabaseMetaData;
import java.sql.PseudoColumnUsage;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The mapping from the model of pg_catalog to NoKV's own JDBC lists. They have schemas in upper case, standard type names, no catalogs and no system
 * tables. Temporary relations appear in the default schema. Immutable.
 */
public final class JdbcCatalog implements SqlCatalog {
    static final String TEMPORARY_TABLE = "LOCAL TEMPORARY";
    private static final List<Column.Type> LISTED_TYPES = List.of(Column.Type.VARBINARY, Column.Type.BIGINT,
            Column.Type.DECIMAL, Column.Type.INTEGER, Column.Type.DOUBLE, Column.Type.VARCHAR, Column.Type.BOOLEAN,
            Column.Type.DATE, Column.Type.TIME, Column.Type.TIMESTAMP);

    /** A table or view with the schema in which the lists show it. */
    private record Listed(String schema, Relation table) {
        String name() {
            return table.name();
        }

        String type() {
            return table.kind() == Kind.VIEW ? "VIEW" : table.schema() == Schema.PG_TEMP ? TEMPORARY_TABLE : "TABLE";
        }

        boolean isBuiltIn() {
            return Relations.findBuiltIn(table.schema(), name()).filter(own -> own.oid() == table.oid()).isPresent();
        }
    }

    private final Relations relations;

    private JdbcCatalog(Relations relations) {
        this.relations = relations;
    }

    /** Reads the relations of a mount that a view of the namespace shows. */
    public static SqlCatalog read(NamespaceView view, String mount, SearchPath path, List<ViewDefinition> views,
            TempDefinitions temporary) {
        return new JdbcCatalog(Relations.with(path, IndexDefinition.of(view, mount), views,
                StoredTables.all(view, mount), temporary));
    }

    private static List<@Nullable Object> row(@Nullable Object... values) {
        return Arrays.asList(values);
    }

    private static Predicate<String> matcher(@Nullable String pattern) {
        if (pattern == null) {
            return _ -> true;
        }
        // A single backslash at the end stands for itself.
        Like like = Like.of(pattern.replace("\\\\", "").endsWith("\\") ? pattern + "\\" : pattern, "\\", true);
        return name -> like.matches(name, () -> {});
    }

    private Stream<Schema> listedSchemas(Predicate<String> filter) {
        return Stream.of(Schema.ALL_MOUNTS, Schema.NOKV, Schema.PUBLIC)
                .filter(schema -> filter.test(schema.name()));
    }

    private Stream<Relation> relationsOf(Schema schema) {
        return relations.all().stream().filter(each -> each.schema() == schema)
                .filter(each -> each.kind() == Kind.TABLE || each.kind() == Kind.VIEW);
    }

    private Optional<Relation> find(Schema schema, String name) {
        return relations.find(schema, name).filter(each -> each.kind() == Kind.TABLE || each.kind() == Kind.VIEW);
    }

    private Stream<Listed> in(Schema schema) {
        Stream<Relation> tables = schema != Schema.PUBLIC
                ? relationsOf(schema)
                : Stream.concat(relationsOf(Schema.PG_TEMP),
                        relationsOf(schema).filter(each -> find(Schema.PG_TEMP, each.name()).isEmpty()));
        return tables.sorted(Comparator.comparing(Relation::name)).map(table -> new Listed(schema.name(), table));
    }

    /** Omits the built-in tables that a user's relation hides, so that a program finds each name once. */
    private Stream<Listed> inSearchPath() {
        return Stream.concat(in(Schema.PUBLIC), in(Schema.NOKV).filter(each -> find(Schema.PUBLIC, each.name())
                .or(() -> find(Schema.PG_TEMP, each.name())).isEmpty()));
    }

    private Stream<Listed> matching(@Nullable String schemaPattern, @Nullable String tablePattern) {
        Predicate<String> filter = matcher(tablePattern);
        return (schemaPattern == null ? inSearchPath() : listedSchemas(matcher(schemaPattern)).flatMap(this::in))
                .filter(each -> filter.test(each.name()));
    }

    private Stream<Listed> named(@Nullable String schema, @Nullable String table) {
        return (schema == null || schema.isEmpty()
                ? inSearchPath()
                : listedSchemas(schema::equalsIgnoreCase).flatMap(this::in))
                .filter(each -> each.name().equalsIgnoreCase(table));
    }

    @Override
    public List<List<@Nullable Object>> schemas(@Nullable String pattern) {
        return listedSchemas(matcher(pattern)).map(schema -> row(schema.name(), null)).toList();
    }

    @Override
    public List<List<@Nullable Object>> tableTypes() {
        return inSearchPath().map(Listed::type).distinct().sorted().map(type -> row(type)).toList();
    }

    @Override
    public List<List<@Nullable Object>> tables(@Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable List<String> types) {
        return matching(schemaPattern, tablePattern)
                .filter(each -> types == null || types.isEmpty() || types.contains(each.type()))
                .sorted(Comparator.comparing(Listed::type))
                .map(each -> row(null, each.schema, each.name(), each.type(),
                        Objects.requireNonNullElse(each.table.remarks(), ""), null, null, null, null, null))
                .toList();
    }

    @Override
    public List<List<@Nullable Object>> columns(@Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable String columnPattern) {
        Predicate<String> filter = matcher(columnPattern);
        return matching(schemaPattern, tablePattern).flatMap(each -> IntStream.range(0, each.table.columns().size())
                .filter(i -> filter.test(each.table.columns().get(i).name())).mapToObj(i -> columnRow(each, i)))
                .toList();
    }

    private static List<@Nullable Object> columnRow(Listed listed, int index) {
        Attribute attribute = listed.table.columns().get(index);
        Column column = attribute.shown();
        Integer digits = switch (column.type()) {
            case INTEGER, BIGINT -> 0;
            case DECIMAL -> column.scale();
            case TIMESTAMP -> column.precision();
            case LOCAL_TIMESTAMP, TIME -> column.precision() > 0 ? (Integer) column.precision() : null;
            default -> null;
        };
        Integer radix = switch (column.type()) {
            case INTEGER, BIGINT, DECIMAL, DOUBLE -> 10;
            default -> null;
        };
        int size = JdbcType.columnSize(column);
        JdbcType type = JdbcType.of(column.type());
        boolean isUsers = listed.table.definition() != null;
        boolean isPadded = column.type() == Column.Type.CHAR && column.precision() > 0;
        boolean isSized = column.type() == Column.Type.VARCHAR || column.type() == Column.Type.VARBINARY;
        return row(null, listed.schema, listed.name(), attribute.name(),
                isPadded ? Types.CHAR : isUsers && column.type().element() != null ? Types.ARRAY : type.code(),
                isPadded ? "CHAR" : type.name(), size, null, digits, radix,
                column.nullable() ? DatabaseMetaData.columnNullable : DatabaseMetaData.columnNoNulls, column.remarks(),
                isUsers ? attribute.initial() : null, null, null, isSized ? (Integer) size : null, index + 1,
                yesOrNo(column.nullable()), null, null, null, null, yesOrNo(attribute.sequence() != null), "NO");
    }

    private static String yesOrNo(boolean value) {
        return value ? "YES" : "NO";
    }

    @Override
    public List<List<@Nullable Object>> pseudoColumns(@Nullable String schemaPattern, @Nullable String tablePattern,
            @Nullable String columnPattern) {
        Predicate<String> filter = matcher(columnPattern);
        return matching(schemaPattern, tablePattern).filter(Listed::isBuiltIn)
                .flatMap(each -> SystemColumnList.of(each.name()).stream().filter(column -> filter.test(column.label()))
                        .sorted(Comparator.comparing(Column::label))
                        .map(column -> row(null, each.schema, each.name(), column.label(),
                                JdbcType.of(column.type()).code(), JdbcType.columnSize(column), null, null,
                                PseudoColumnUsage.USAGE_UNKNOWN.name(), column.remarks(), null,
                                yesOrNo(column.nullable()), JdbcType.of(column.type()).name())))
                .toList();
    }

    private Stream<Constraint> constraints(Listed listed, Constraint.Type type) {
        return relations.constraints().stream()
                .filter(each -> each.type() == type && each.table().oid() == listed.table.oid());
    }

    @Override
    public List<List<@Nullable Object>> primaryKeys(@Nullable String schema, @Nullable String table) {
        return named(schema, table).flatMap(each -> constraints(each, Constraint.Type.PRIMARY_KEY)
                .flatMap(key -> key.columnNames().stream().sorted().map(column -> row(null, each.schema, each.name(),
                        column, (short) (key.columnNames().indexOf(column) + 1), key.name()))))
                .toList();
    }

    @Override
    public List<List<@Nullable Object>> foreignKeys(@Nullable String schema, @Nullable String parent,
            @Nullable String child) {
        return (child != null ? named(schema, child) : matching("".equals(schema) ? null : schema, null))
                .flatMap(each -> constraints(each, Constraint.Type.FOREIGN_KEY).map(key -> Map.entry(each, key)))
                .filter(entry -> parent == null || parent.equalsIgnoreCase(parentOf(entry.getValue())))
                .sorted(Comparator.comparing(entry -> parentOf(entry.getValue())))
                .flatMap(entry -> foreignKeyRows(entry.getKey(), entry.getValue())).toList();
    }

    private static String parentOf(Constraint key) {
        return Objects.requireNonNull(key.reference()).key().parent();
    }

    private static Stream<List<@Nullable Object>> foreignKeyRows(Listed child, Constraint constraint) {
        Constraint.Reference reference = Objects.requireNonNull(constraint.reference());
        ForeignKey key = reference.key();
        Relation index = reference.index();
        int deferrability = constraint.isDeferred()
                ? DatabaseMetaData.importedKeyInitiallyDeferred
                : constraint.isDeferrable()
                        ? DatabaseMetaData.importedKeyInitiallyImmediate
                        : DatabaseMetaData.importedKeyNotDeferrable;
        return IntStream.range(0, constraint.keys().size())
                .mapToObj(i -> row(null, child.schema, key.parent(), key.parentColumns().get(i), null, child.schema,
                        child.name(), constraint.columnNames().get(i), (short) (i + 1), rule(key.rules().onUpdate()),
                        rule(key.rules().onDelete()), constraint.name(), index == null ? null : index.name(),
                        (short) deferrability));
    }

    private static short rule(ForeignKey.Action action) {
        return switch (action) {
            case NO_ACTION -> DatabaseMetaData.importedKeyNoAction;
            case RESTRICT -> DatabaseMetaData.importedKeyRestrict;
            case CASCADE -> DatabaseMetaData.importedKeyCascade;
            case SET_NULL -> DatabaseMetaData.importedKeySetNull;
        };
    }

    /** Lists the primary key, and then the unique indexes before the others. */
    @Override
    public List<List<@Nullable Object>> indexes(@Nullable String schema, @Nullable String table, boolean onlyUnique) {
        return named(schema, table).flatMap(each -> {
            // The model has the indexes of the built-in tables only in the schema nokv.
            Relation indexed = each.table.schema() == Schema.ALL_MOUNTS
                    ? Relations.findBuiltIn(Schema.NOKV, each.name()).orElseThrow()
                    : each.table;
            return relations.ofKind(Kind.INDEX).stream()
                    .filter(index -> definition(index).table().oid() == indexed.oid()
                            && (definition(index).unique() || !onlyUnique))
                    .sorted(Comparator.comparing((Relation index) -> !definition(index).primary())
                            .thenComparing(index -> !definition(index).unique()).thenComparing(Relation::name))
                    .flatMap(index -> indexRows(each, index.name(), definition(index)));
        }).toList();
    }

    private static Relation.Index definition(Relation index) {
        return Objects.requireNonNull(index.index());
    }

    private static Stream<List<@Nullable Object>> indexRows(Listed table, String name, Relation.Index index) {
        return IntStream.range(0, index.keys().size())
                .mapToObj(i -> row(null, table.schema, table.name(), !index.unique(), null, name,
                        DatabaseMetaData.tableIndexOther, (short) (i + 1), index.columns().get(i).name(),
                        index.descending().get(i) ? "D" : "A", 0L, 0L, index.predicate()));
    }

    @Override
    public List<List<@Nullable Object>> functions(@Nullable String schemaPattern, @Nullable String functionPattern) {
        Predicate<String> filter = matcher(functionPattern);
        return !matcher(schemaPattern).test(Catalog.SCHEMA)
                ? List.of()
                : Routines.own().stream().filter(routine -> filter.test(routine.name()))
                        .sorted(Comparator.comparing(routine -> routine.name().toUpperCase(Locale.ROOT)))
                        .map(JdbcCatalog::functionRow).toList();
    }

    private static List<@Nullable Object> functionRow(Routine routine) {
        String name = routine.name().toUpperCase(Locale.ROOT);
        String signature = routine.returnsSet()
                ? TableFunction.valueOf(name).signature()
                : routine.parameters().stream().map(Routine.Parameter::name)
                        .collect(Collectors.joining(", ", name + "(", ")"));
        return row(null, Catalog.SCHEMA, name, signature + ": " + routine.remarks(),
                (short) (routine.returnsSet()
                        ? DatabaseMetaData.functionReturnsTable
                        : DatabaseMetaData.functionNoTable),
                name);
    }

    @Override
    public List<List<@Nullable Object>> types() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (Column.Type type : LISTED_TYPES) {
            boolean text = type == Column.Type.VARCHAR;
            boolean quoted = switch (type) {
                case VARCHAR, DATE, TIME, TIMESTAMP, VARBINARY -> true;
                default -> false;
            };
            String prefix = switch (type) {
                case VARBINARY -> "X'";
                case DATE, TIME, TIMESTAMP -> type.name() + " '";
                case VARCHAR -> "'";
                default -> null;
            };
            boolean number = switch (type) {
                case INTEGER, BIGINT, DOUBLE, DECIMAL -> true;
                default -> false;
            };
            Column example = new Column("", "", type, type == Column.Type.TIMESTAMP ? 3 : 0, 0, true, "");
            rows.add(row(JdbcType.of(type).name(), JdbcType.of(type).code(), JdbcType.columnSize(example), prefix,
                    quoted ? "'" : null, null, (short) DatabaseMetaData.typeNullable, text,
                    (short) DatabaseMetaData.typeSearchable, !number, false, false,
                    type.name().toLowerCase(Locale.ROOT), (short) 0,
                    (short) (type == Column.Type.DECIMAL ? 38 : type == Column.Type.TIMESTAMP ? 3 : 0), null, null,
                    number ? (Integer) 10 : null));
        }
        return rows;
    }

    @Override
    public @Nullable List<String> columnNames(String table, boolean builtInFirst) {
        return (builtInFirst
                ? Stream.of(Schema.NOKV, Schema.PG_TEMP, Schema.PUBLIC)
                : Stream.of(Schema.PG_TEMP, Schema.PUBLIC, Schema.NOKV))
                .flatMap(schema -> find(schema, table).stream()).findFirst()
                .map(found -> found.columns().stream().map(Attribute::name).toList()).orElse(null);
    }

    @Override
    public boolean isTemporaryTable(String name) {
        return find(Schema.PG_TEMP, name).filter(found -> found.kind() == Kind.TABLE).isPresent();
    }
}
