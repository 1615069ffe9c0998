package io.nokv.sql.plan;

import io.nokv.sql.parse.Change;
import io.nokv.sql.row.Trees;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.jspecify.annotations.Nullable;

/** The test whether the rows of a statement may depend on paths. It goes by names, so it errs on the side of more conflict checks. */
final class PathUse {
    private static final Set<String> COLUMNS = Set.of("path", "depth");
    private static final Set<String> FUNCTIONS = Set.of("inode_of", "path_of", "subtree", "readdirplus", "du",
            "snapshot_diff");

    private PathUse() {}

    /**
     * Returns whether a query uses a path.
     *
     * @param validated has its views and stars expanded
     * @param change null unless the query finds the rows of a change
     */
    static boolean in(SqlNode validated, @Nullable Change change) {
        if (change != null && change.given().contains("path")) {
            return true;
        }
        // The query of a change selects the columns that identify each row, whether or not the statement names them.
        int uses = change != null && change.known().contains("path") ? -1 : 0;
        Deque<SqlNode> open = new ArrayDeque<>();
        open.push(validated);
        while (uses <= 0 && !open.isEmpty()) {
            switch (open.pop()) {
                case SqlIdentifier name ->
                    uses += COLUMNS.contains(name.names.getLast().toLowerCase(Locale.ROOT)) ? 1 : 0;
                case SqlNodeList list -> list.stream().filter(Objects::nonNull).forEach(open::push);
                case SqlCall call -> {
                    if (FUNCTIONS.contains(Trees.name(call)) || renamesColumnsOfTable(call)) {
                        return true;
                    }
                    call.getOperandList().stream().filter(Objects::nonNull).forEach(open::push);
                }
                default -> {
                    // A literal, a parameter or a type.
                }
            }
        }
        return uses > 0;
    }

    private static boolean renamesColumnsOfTable(SqlCall call) {
        return call.getKind() == SqlKind.AS && call.operandCount() > 2 && call.operand(0) instanceof SqlIdentifier;
    }
}
