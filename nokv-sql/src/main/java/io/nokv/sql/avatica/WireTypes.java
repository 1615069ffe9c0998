package io.nokv.sql.avatica;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.expr.JdbcType;
import java.sql.DatabaseMetaData;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.avatica.AvaticaParameter;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.ColumnMetaData.Rep;
import org.apache.calcite.avatica.Meta;

/** Our column types in Avatica's terms. Stateless. */
final class WireTypes {
    /** The class name of a column whose values are PostgreSQL's texts. Its type name is then PostgreSQL's too. */
    private static final String TEXT_FORM = "nokv:text";

    private WireTypes() {}

    private static ColumnMetaData column(Column c, int ordinal, String schema, boolean asText) {
        JdbcType typed = JdbcType.of(c.type());
        JdbcType w = asText
                ? new JdbcType(Types.VARCHAR, PostgresType.nameOf(c.type()), Rep.STRING, TEXT_FORM, typed.displaySize(),
                        typed.signed())
                : typed;
        int size = w.displaySize() > 0 ? w.displaySize() : Math.min(JdbcType.columnSize(c), 65_535);
        int precision = switch (c.type()) {
            case TIMESTAMP, LOCAL_TIMESTAMP, TIME -> c.precision();
            // 0 says that a DECIMAL has no fixed scale.
            case DECIMAL -> c.precision();
            default -> JdbcType.columnSize(c);
        };
        Column.Origin origin = asText ? c.origin() : null;
        // Tools let people edit what is not read-only.
        boolean ofTable = !c.table().isEmpty();
        return new ColumnMetaData(ordinal, origin != null && origin.isNumbered(), c.type() == Column.Type.VARCHAR, true,
                false,
                c.nullable() ? DatabaseMetaData.columnNullable : DatabaseMetaData.columnNoNulls, w.signed(), size,
                c.label(), c.label(), ofTable ? schema : "", precision, c.scale(),
                origin == null ? c.table() : origin.table(), "",
                ColumnMetaData.scalar(w.code(), w.name(), w.rep()), !ofTable, ofTable, false, w.className());
    }

    /** Rows travel as lists in the order of the columns. */
    static Meta.Signature signature(PreparedSql prepared, String sql, String schema, boolean asText) {
        List<ColumnMetaData> columns = new ArrayList<>(prepared.columns().size());
        for (Column c : prepared.columns()) {
            columns.add(column(c, columns.size(), schema, asText));
        }
        List<AvaticaParameter> parameters = new ArrayList<>(prepared.parameters().size());
        for (Column.Type type : prepared.describedParameters()) {
            JdbcType w = JdbcType.of(type);
            parameters.add(new AvaticaParameter(w.signed(), 0, 0, w.code(), w.name(), w.className(),
                    "?" + (parameters.size() + 1) + (asText ? "::" + PostgresType.nameOf(type) : "")));
        }
        Meta.StatementType kind = switch (prepared.kind()) {
            case QUERY -> Meta.StatementType.SELECT;
            case CHANGE -> Meta.StatementType.UPDATE;
            case CONTROL, COMMAND -> Meta.StatementType.OTHER_DDL;
        };
        return new EncodedSignature(columns, sql, parameters, kind);
    }
}
