package io.nokv.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.avatica.Meta;

/** What a change returned for {@code getGeneratedKeys}. */
final class GeneratedKeys {
    private static final Meta.Signature NONE = Meta.Signature.create(List.of(), "", List.of(), Meta.CursorFactory.LIST,
            Meta.StatementType.SELECT);

    /** A statement that has them. */
    interface Owner {
        GeneratedKeys keys();
    }

    private boolean wanted;
    private Meta.Signature signature = NONE;
    private List<Object> rows = List.of();

    /** Whether rows that a change returns are keys and no result. */
    boolean areWanted() {
        return wanted;
    }

    /** Forgets those of the last execution. */
    void unwanted() {
        wanted = false;
        signature = NONE;
        rows = List.of();
    }

    /**
     * The text to execute for them.
     *
     * @param columns null for all columns
     */
    String wanted(String sql, String[] columns) {
        unwanted();
        // The keys of several statements are those of the first.
        List<String> statements = MultiStatement.split(sql);
        KeysClause clause = KeysClause.of(statements.isEmpty() ? sql : statements.get(0));
        wanted = clause.isOfChange();
        return Stream.concat(Stream.of(clause.with(columns)), statements.stream().skip(1))
                .collect(Collectors.joining(";"));
    }

    /** Discards the keys of the last execution. */
    void clear() {
        keep(NONE, List.of());
    }

    void keep(Meta.Signature of, List<Object> returned) {
        signature = of;
        rows = returned;
    }

    /** As a result with a statement of its own. */
    Meta.MetaResultSet result(Meta.StatementHandle statement) {
        return Meta.MetaResultSet.create(statement.connectionId, statement.id, true, signature,
                new Meta.Frame(0, true, new ArrayList<>(rows)));
    }
}
