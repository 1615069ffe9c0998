package io.nokv.sql.typing;

import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlUserDefinedTypeNameSpec;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The element type of an array of intervals with fields or a precision, for which Calcite has no specification. */
public final class IntervalElement extends SqlUserDefinedTypeNameSpec {
    final SqlIntervalQualifier fields;

    public IntervalElement(SqlIntervalQualifier fields, SqlParserPos position) {
        super("interval", position);
        this.fields = fields;
    }
}
