package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.function.Builtins;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Adds the catalog and session functions to the built-in ones. They are evaluated when a statement runs, never while it is planned. */
public final class CatalogFunctions {
    /** The implementation of a function. */
    interface Body {
        @Nullable
        Object apply(CatalogSnapshot catalog, Arguments arguments);
    }

    /** The values of one call. */
    static final class Arguments {
        private final Object[] values;

        private Arguments(Object[] values) {
            this.values = values;
        }

        int count() {
            return values.length;
        }

        boolean isNull(int index) {
            return values[index] == null;
        }

        boolean isText(int index) {
            return values[index] instanceof String;
        }

        boolean isTrue(int index) {
            return values[index] instanceof Boolean value && value;
        }

        String text(int index) {
            return (String) values[index];
        }

        long number(int index) {
            return ((Number) values[index]).longValue();
        }

        List<?> elements(int index) {
            return ((ArrayValue) values[index]).elements();
        }

        double real(int index) {
            return ((Number) values[index]).doubleValue();
        }

        /** Returns the arguments from an index on. */
        Arguments from(int index) {
            return new Arguments(Arrays.copyOfRange(values, index, values.length));
        }
    }

    private static final Map<Dialect, FunctionTable> TABLES = new ConcurrentHashMap<>();

    private final FunctionTable table;

    private CatalogFunctions(FunctionTable table) {
        this.table = table;
    }

    /** Returns all scalar functions and operators of a dialect. */
    public static FunctionTable withBuiltins(Dialect dialect) {
        return TABLES.computeIfAbsent(dialect, _ -> {
            FunctionTable table = Builtins.of(dialect);
            CatalogFunctions functions = new CatalogFunctions(table.declaring(Effect.PRIVILEGED_READ));
            DescriptionFunctions.register(functions);
            ObjectIdentities.register(functions);
            PrivilegeFunctions.register(functions);
            SessionFunctions.register(functions);
            SequenceFunctions.register(functions);
            EnumFunctions.register(table);
            Keywords.register(functions);
            FormatFunctions.register(table);
            DatasetFunctions.register(table);
            return table;
        });
    }

    /** Returns a view that adds functions with exactly these effects. Any other function counts as a privileged read, because it receives the catalog. */
    CatalogFunctions declaring(Effect... effects) {
        return new CatalogFunctions(table.declaring(effects));
    }

    /** Adds a function that is NULL if an argument is. A sole parameter of type regclass accepts a name or an OID. */
    void add(String name, Column.Type result, List<Column.Type> parameters, Body body) {
        if (parameters.equals(List.of(Column.Type.REGCLASS))) {
            add(name, result, List.of(Column.Type.OID), body);
            add(name, result, List.of(Column.Type.TEXT), (catalog, a) -> body.apply(catalog, new Arguments(
                    new Object[]{catalog.names().oid(Column.Type.REGCLASS, a.text(0), catalog.execution())})));
            return;
        }
        addNullable(name, result, parameters,
                (catalog, a) -> Arrays.asList(a.values).contains(null) ? null : body.apply(catalog, a));
    }

    /** Adds a function that also receives NULL arguments. */
    void addNullable(String name, Column.Type result, List<Column.Type> parameters, Body body) {
        Computed operator = new Computed(name.toUpperCase(Locale.ROOT), true,
                (Computed.OfCatalog) (_, operands) -> compile(operands.toArray(Expr[]::new), body));
        table.add(name, Signature.of(result, parameters.stream().map(Coercions::baseOf).toList(),
                Resolution.Builder.of(operator)).returning((resolver, _) -> NamedType.of(resolver.types(), result)));
    }

    /** Makes a string literal select the overload that was added last, which must have one parameter. Otherwise such a call would be ambiguous. */
    void preferLastForLiteral(String name) {
        Signature last = table.signatures(name.toUpperCase(Locale.ROOT)).getLast();
        table.add(name, (resolver, operands) -> operands.size() == 1 && operands.getFirst().text() != null
                ? last.resolve(resolver, operands)
                : null);
    }

    private static Expr compile(Expr[] operands, Body body) {
        return (row, frame) -> {
            Object[] values = new Object[operands.length];
            Arrays.setAll(values, i -> operands[i].eval(row, frame));
            return body.apply(CatalogSnapshot.of(frame), new Arguments(values));
        };
    }
}
