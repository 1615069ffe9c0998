package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.optional;
import static io.nokv.system.answers.Tree.text;
import static io.nokv.system.answers.Type.BOOL;
import static io.nokv.system.answers.Type.LONG;
import static io.nokv.system.answers.Type.TEXT;

import java.util.List;
import java.util.function.Supplier;

/**
 * INSERT ... SELECT, UPDATE, DELETE and MERGE of files with one name. What they return and what they left of {@link #STATE} is their answer; then they
 * are rolled back.
 */
final class Changes {
    static final String CHANGE = "change";
    static final String STATE = "SELECT 1, parent, name, size, mode, uid FROM entries UNION ALL SELECT 2, parent, name, size, mode, uid FROM kept"
            + " UNION ALL SELECT 3, parent, name, size, mode, uid FROM saved"
            // This branch reads an index, which must have followed the change.
            + " UNION ALL SELECT 4, parent, name, size, 0, 0 FROM saved WHERE size BETWEEN 0 AND 2000000";

    private static final Scope ENTRIES = new Scope(
            List.of(column("parent", LONG), column("name", TEXT), column("inode", LONG), column("size", LONG),
                    column("mode", LONG), column("uid", LONG), Scope.Column.named("upper(entries.type)", TEXT)),
            List.of("entries.parent", "entries.name"), null);

    private static final Scope RETURNED = new Scope(
            List.of(column("size", LONG), column("mode", LONG), column("uid", LONG)), List.of(), null);

    private final Dice dice;
    private final Expressions expressions;
    private final Sources sources;
    /** Returns locking queries of inodes. */
    private final Supplier<Tree> claims;

    Changes(Dice dice, Expressions expressions, Sources sources, Supplier<Tree> claims) {
        this.claims = claims;
        this.dice = dice;
        this.expressions = expressions;
        this.sources = sources;
    }

    private static Scope.Column column(String name, Type type) {
        return Scope.Column.named("entries." + name, type);
    }

    Tree statement() {
        if (dice.oneIn(5)) {
            return Tree.of(CHANGE, merge(dice.pick("entries", "kept AS entries", "saved AS entries")));
        }
        Tree change = change();
        if (dice.oneIn(2)) {
            return Tree.of(CHANGE, change);
        }
        // The two systems number new inodes differently, and a WITH query reads the rows as they were before the change.
        Tree returning = text(change, " RETURNING entries.name AS n, ", expressions.of(LONG, RETURNED, 0),
                " + entries.size AS s, ", expressions.of(BOOL, RETURNED, 0), " AS b");
        return Tree.of(CHANGE, dice.oneIn(2)
                ? returning
                : text("WITH changed AS (", returning, ") ", dice.pick(
                        "SELECT COUNT(*), SUM(s) FROM changed", "SELECT * FROM changed WHERE b", "SELECT 1",
                        "SELECT n, s, (SELECT SUM(size) FROM entries), (SELECT COUNT(*) FROM kept) FROM changed",
                        "SELECT n FROM changed UNION ALL SELECT n FROM changed WHERE s > 300",
                        "SELECT n, e.size FROM changed LEFT JOIN entries AS e ON e.name = n")));
    }

    /** Each row of the source matches at most one row of the target, and gets a name of its own otherwise. */
    private Tree merge(String table) {
        Scope source = new Scope(List.of(Scope.Column.named("s.size", LONG), Scope.Column.named("s.name", TEXT)),
                List.of(), null);
        Scope both = ENTRIES.and(source);
        return text("MERGE INTO ", table, " USING (SELECT parent, name || CASE WHEN size > ", dice.below(800),
                " THEN 'new' ELSE '' END AS name, size FROM ", dice.pick("entries", "kept", "small", "saved"),
                " WHERE type = 'FILE' AND link_count = 1) AS s ON entries.parent = s.parent AND entries.name = s.name",
                optional(" WHEN MATCHED AND ", expressions.of(BOOL, both, 2),
                        dice.pick(" THEN DELETE", " THEN DO NOTHING")),
                " WHEN MATCHED", optional(" AND ", expressions.of(BOOL, both, 1)), " THEN UPDATE SET size = ",
                below(1_000_000, both),
                optional(" WHEN NOT MATCHED", optional(" AND ", expressions.of(BOOL, source, 1)),
                        " THEN INSERT (parent, name, size, mode, uid) VALUES (s.parent, s.name, ",
                        given(1_000_000, source), ", 1, 2)"));
    }

    private Tree change() {
        Tree which = text(" WHERE entries.type = 'FILE' AND entries.link_count = 1",
                optional(" AND ", expressions.of(BOOL, ENTRIES, 2)));
        String table = dice.pick("entries", "entries", "kept AS entries", "saved AS entries", "saved AS entries");
        return switch (dice.below(7)) {
            case 0 -> text("DELETE FROM ", table, which);
            case 1 -> text("UPDATE ", table, " SET size = ", below(1_000_000, ENTRIES), optional(", mode = ",
                    below(4096, ENTRIES)), optional(", uid = ", below(1000, ENTRIES)), which);
            case 2 -> joined(text("DELETE FROM ", table, " USING "), which);
            // The value uses only the target, because any of several matching rows may be taken.
            case 3 -> joined(text("UPDATE ", table, " SET size = ", below(1_000_000, ENTRIES), " FROM "), which);
            case 4 -> upsert(table);
            // With IN, PostgreSQL may run the locking subquery again for each row, and then skips the rows that it has just changed.
            case 5 ->
                text("UPDATE ", table, " SET size = size + 1", which, " AND entries.inode = ANY (ARRAY(", claims.get(),
                        "))");
            default -> insert(table);
        };
    }

    private Tree joined(Tree start, Tree which) {
        Sources.Source other = sources.source(Scope.NONE, 1);
        return text(start, other.tree(), which, " AND ", expressions.of(BOOL, ENTRIES.and(other.scope()), 2));
    }

    private Tree upsert(String table) {
        Scope both = ENTRIES.and(
                new Scope(List.of(Scope.Column.named("excluded.size", LONG), Scope.Column.named("excluded.name", TEXT)),
                        List.of(), null));
        return text("INSERT INTO ", table, " (parent, name, size, mode, uid) SELECT parent, name || CASE WHEN size > ",
                dice.below(800),
                " THEN 'new' ELSE '' END, size + 1, mode, uid FROM entries WHERE type = 'FILE' AND link_count = 1 ON CONFLICT (parent, name) DO ",
                dice.oneIn(4)
                        ? text("NOTHING")
                        : text("UPDATE SET size = ", below(1_000_000, both),
                                optional(" WHERE ", expressions.of(BOOL, both, 2))));
    }

    private Tree insert(String table) {
        Sources.Source from = sources.source(Scope.NONE, 1);
        Scope scope = from.scope();
        return text("INSERT INTO ", table, " (parent, name, size, mode, uid) SELECT ", Rows.ROOT,
                ", 'new' || CAST(ROW_NUMBER() OVER (ORDER BY ", String.join(", ", from.scope().key()),
                ") AS VARCHAR), ", given(1_000_000, scope), ", ", given(4096, scope), ", ", given(1000, scope),
                " FROM ", from.tree(),
                optional(" WHERE ", expressions.of(BOOL, from.scope(), 1)));
    }

    /** A value that the column takes; now and then NULL, which it does not. */
    private Tree below(int bound, Scope scope) {
        return dice.oneIn(10) ? bounded(bound, scope) : given(bound, scope);
    }

    /** NoKV takes NULL in an INSERT for a column that is not given. */
    private Tree given(int bound, Scope scope) {
        return text("COALESCE(", bounded(bound, scope), ", 0)");
    }

    private Tree bounded(int bound, Scope scope) {
        return text("MOD(ABS(", expressions.of(LONG, scope, 2), "), ", bound, ")");
    }
}
