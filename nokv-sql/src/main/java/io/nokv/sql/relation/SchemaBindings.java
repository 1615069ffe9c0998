package io.nokv.sql.relation;

import io.nokv.sql.catalog.Catalog;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The schemas to which a query's {@linkplain Catalog#isShareable shareable} names have resolved. A view stores them in its text. */
final class SchemaBindings {
    private record Edit(int removed, String inserted) {}

    /** Each line is edited from its end, so that the other positions stay valid. */
    private final Map<SqlParserPos, Edit> edits = new TreeMap<>(
            Comparator.comparingInt(SqlParserPos::getLineNum).thenComparingInt(SqlParserPos::getColumnNum).reversed());

    /** @param isPublic whether the name means a user's relation */
    void add(SqlIdentifier name, boolean isPublic) {
        if (!Catalog.isShareable(name.names.getLast())) {
            return;
        }
        SqlParserPos first = name.getComponentParserPosition(0);
        if (name.isSimple()) {
            edits.put(first, new Edit(0, isPublic ? "public." : "nokv."));
        } else if (isPublic) {
            edits.put(first, new Edit(first.getEndColumnNum() - first.getColumnNum() + 1, "public"));
        }
    }

    String applyTo(String query) {
        String[] lines = query.split("\n", -1);
        edits.forEach((at, edit) -> {
            String line = lines[at.getLineNum() - 1];
            int start = at.getColumnNum() - 1;
            // A quoted name can follow a keyword without a space.
            String gap = start > 0 && Character.isLetter(line.charAt(start - 1)) ? " " : "";
            lines[at.getLineNum() - 1] = line.substring(0, start) + gap + edit.inserted
                    + line.substring(start + edit.removed);
        });
        return String.join("\n", lines);
    }
}
