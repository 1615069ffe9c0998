package io.nokv.sql.parse;

import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The name of a WITH query that says MATERIALIZED. Calcite's node has no place for the keyword, and its rewrites keep the name. */
public final class MaterializedName extends SqlIdentifier {
    public MaterializedName(String name, SqlParserPos position) {
        super(name, position);
    }

    @Override
    public SqlNode clone(SqlParserPos position) {
        return new MaterializedName(getSimple(), position);
    }
}
