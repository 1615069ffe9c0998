package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.catalog.TypeSystem;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.pgcatalog.Routine.Parameter;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.TypeFactory;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.Signature;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The functions in pg_proc: NoKV's own, the overloads of the built-in ones, and those that pg_type names for input and output. */
final class Routines {
    /** Types whose conversion functions have an underscore in their names, as in {@code date_in}. */
    private static final Set<String> UNDERSCORED = Set.of("json", "jsonb", "date", "time", "timestamp", "timestamptz",
            "interval", "numeric", "record");
    private static final Routines INSTANCE = new Routines();

    private final Oids oids = new Oids();
    private final Map<Long, Routine> byOid = new LinkedHashMap<>();
    /** The first overload of each name. */
    private final Map<String, Routine> byName = new LinkedHashMap<>();
    private final List<Routine> own;

    private Routines() {
        addOwn();
        own = List.copyOf(byOid.values());
        FunctionTable functions = CatalogFunctions.withBuiltins(Dialect.POSTGRESQL);
        Resolver resolver = new Resolver(new TypeFactory(TypeSystem.INSTANCE, Dialect.POSTGRESQL), false);
        for (String name : functions.names()) {
            if (name.matches("\\w+") && !name.startsWith("NOKV_")
                    && !byName.containsKey(name.toLowerCase(Locale.ROOT))) {
                for (Signature signature : functions.signatures(name)) {
                    add(Schema.PG_CATALOG, name, "v", signature.parameters().stream().map(Routines::unnamed).toList(),
                            result(signature, resolver), List.of(), null);
                }
            }
        }
        CatalogType.all().forEach(this::addConversions);
    }

    private static CatalogType result(Signature signature, Resolver resolver) {
        List<Operand> operands = signature.parameters().stream()
                .map(type -> new Operand(resolver.type(type), SqlLiteral.createNull(SqlParserPos.ZERO))).toList();
        return CatalogType.of(DataTypes.of(signature.result().of(resolver, operands)).id());
    }

    private static Parameter unnamed(Column.Type type) {
        return new Parameter("", CatalogType.of(type));
    }

    private void addOwn() {
        CatalogType text = CatalogType.of(Column.Type.VARCHAR);
        CatalogType number = CatalogType.of(Column.Type.BIGINT);
        add(Schema.NOKV, "inode_of", "s", List.of(new Parameter("path", text)), number, List.of(),
                "Returns the inode number at a path, or NULL if the path does not exist");
        add(Schema.NOKV, "path_of", "s", List.of(new Parameter("mount", text), new Parameter("inode", number)), text,
                List.of(), "Returns one of the paths of an inode, or NULL if it has none");
        for (TableFunction function : TableFunction.values()) {
            if (!function.isView()) {
                add(function == TableFunction.GENERATE_SERIES ? Schema.PG_CATALOG : Schema.NOKV, function.name(),
                        function.hasEffect() ? "v" : "s",
                        function.parameters().stream()
                                .map(each -> new Parameter(each.name(), CatalogType.of(each.type()))).toList(),
                        CatalogType.get("record"),
                        TableColumn.ordinary(function.columns()).stream()
                                .map(each -> new Parameter(each.name(), CatalogType.of(each.type())))
                                .toList(),
                        function.remarks());
            }
        }
    }

    /** Clients recognize a type's wire format by these names. The functions cannot be called. */
    private void addConversions(CatalogType type) {
        CatalogType text = CatalogType.of(Column.Type.TEXT);
        CatalogType bytes = CatalogType.of(Column.Type.VARBINARY);
        addConversion(conversionName(type, "in"), text, type);
        addConversion(conversionName(type, "out"), type, text);
        addConversion(conversionName(type, "recv"), bytes, type);
        addConversion(conversionName(type, "send"), type, bytes);
    }

    private void addConversion(String name, CatalogType from, CatalogType to) {
        if (!byName.containsKey(name)) {
            add(Schema.PG_CATALOG, name, "s", List.of(new Parameter("", from)), to, List.of(), "I/O");
        }
    }

    private void add(Schema schema, String written, String volatility, List<Parameter> parameters, CatalogType result,
            List<Parameter> columns, @Nullable String remarks) {
        String name = written.toLowerCase(Locale.ROOT);
        long oid = oids.next(name + parameters.stream().map(parameter -> parameter.type().name()).toList());
        Routine routine = new Routine(oid, schema, name, volatility, parameters, result, columns, remarks);
        byOid.put(oid, routine);
        byName.putIfAbsent(name, routine);
    }

    private static String conversionName(CatalogType type, String direction) {
        return type.name().startsWith("_")
                ? "array_" + direction
                : type.name() + (UNDERSCORED.contains(type.name()) ? "_" : "") + direction;
    }

    /** Returns the OID of a type's function for {@code in}, {@code out}, {@code recv} or {@code send}. */
    static long conversion(CatalogType type, String direction) {
        return find(null, conversionName(type, direction)).orElseThrow().oid();
    }

    /** Returns NoKV's own functions. */
    static List<Routine> own() {
        return INSTANCE.own;
    }

    static List<Routine> all() {
        return new ArrayList<>(INSTANCE.byOid.values());
    }

    static Optional<Routine> find(long oid) {
        return Optional.ofNullable(INSTANCE.byOid.get(oid));
    }

    /** Returns the first overload of a name. A null schema means the search path. */
    static Optional<Routine> find(@Nullable Schema schema, String name) {
        return Optional.ofNullable(INSTANCE.byName.get(name))
                .filter(routine -> schema == null || schema == routine.schema());
    }
}
