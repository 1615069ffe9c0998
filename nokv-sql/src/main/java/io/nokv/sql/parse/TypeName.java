package io.nokv.sql.parse;

import java.util.List;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/**
 * A type as a statement names it.
 *
 * @param name the name in PostgreSQL's catalog, such as {@code int4}, {@code bpchar} or {@code timestamptz}; other names are as written
 * @param modifiers the numbers in parentheses
 * @param dimensions 0 unless it is an array of the type
 * @param fields the fields of an interval, if they are given
 */
public record TypeName(String name, List<Integer> modifiers, int dimensions, @Nullable SqlIntervalQualifier fields,
        SqlParserPos position) {
    public static TypeName of(String name, SqlParserPos position) {
        return new TypeName(name, List.of(), 0, null, position);
    }
}
