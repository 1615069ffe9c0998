package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.TypedCall;
import io.nokv.sql.typing.VolatileCall;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.parser.SqlParserPos;

/** A default that was defined in another dialect than the statement's. It is planned as a query of its own, which the statement calls for each row. */
public record ForeignDefault(TableDefinition table, int position) {
    private String text() {
        return Objects.requireNonNull(table.fields().get(position).initial());
    }

    /** Returns the query of the value. */
    public ChangeRewriter.Rewritten query(RelationResolver relations) {
        SqlNode value = TreeRewriter.cast(relations.expression(text(), List.of()), table.columns().get(position));
        return new ChangeRewriter.Rewritten(new TreeRewriter(List.of(), relations)
                .rewrite(ChangeRewriter.select(SqlParserPos.ZERO, List.of(value), null, null)), null, null);
    }

    /** Returns the call of {@code value}, which runs the planned query. */
    public SqlNode call(RelationResolver relations, Expr value) {
        TableColumn column = table.columns().get(position);
        String name = "DEFAULT " + table.name() + "." + position;
        Computed function = new Computed(name, true, (Computed.OfCatalog) (_, _) -> value);
        // The position object identifies a volatile call.
        return new TypedCall(
                FunctionEffects.isVolatile(relations.expression(text(), List.of())) ? VolatileCall.DEFAULT : name,
                (resolver, _) -> new Resolution(List.of(),
                        resolver.nullable(
                                column.enumType() == null ? resolver.type(column.id()) : column.type(resolver.types()),
                                true),
                        Resolution.Builder.of(function)))
                .createCall(new SqlParserPos(0, 0));
    }
}
