package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.optional;
import static io.nokv.system.answers.Tree.text;
import static io.nokv.system.answers.Type.BOOL;
import static io.nokv.system.answers.Type.LONG;
import static io.nokv.system.answers.Type.TEXT;
import static io.nokv.system.answers.Type.TIME;

import java.util.ArrayList;
import java.util.List;

/** What stands behind FROM: tables, joins, derived and lateral tables, VALUES. */
final class Sources {
    private static final List<String> NUMBERS = List.of("size", "mode", "uid", "link_count");

    private final Dice dice;
    private final Expressions expressions;
    private final Queries queries;
    private int aliases;
    private Scope common;

    Sources(Dice dice, Expressions expressions, Queries queries) {
        this.dice = dice;
        this.expressions = expressions;
        this.queries = queries;
    }

    record Source(Tree tree, Scope scope) {}

    /** A common table expression; the sources of the statement behind it can read it. */
    Tree with() {
        List<Type> types = queries.types(3);
        Tree query = queries.query(types, Scope.NONE, 1);
        common = derived("", types, Scope.NONE);
        return optional("WITH common (", String.join(", ", common.names()), ") AS ",
                optional(dice.pick("MATERIALIZED ", "NOT MATERIALIZED ")), "(",
                query, ") ");
    }

    Source source(Scope outer, int depth) {
        if (dice.oneIn(12)) {
            return using(outer);
        }
        Source left = one(outer, depth);
        for (int joins = dice.pick(0, 0, 0, 1, 1, 2); joins > 0; joins--) {
            left = join(left, outer, depth);
        }
        return left;
    }

    private Source one(Scope outer, int depth) {
        String alias = "t" + ++aliases;
        if (common != null && dice.oneIn(3)) {
            List<Type> types = common.columns().stream().map(Scope.Column::type).toList();
            return new Source(Tree.of("source", "common AS ", alias), derived(alias + ".", types, outer));
        }
        if (dice.oneIn(12)) {
            return new Source(
                    Tree.of("source", "(VALUES (1, 'a', TRUE), (2, 'FILE', NULL), (NULL, NULL, FALSE)) AS ", alias,
                            " (c1, c2, c3)"),
                    derived(alias + ".", List.of(LONG, TEXT, BOOL), outer));
        }
        return depth > 0 && dice.oneIn(5) ? subquery("", alias, outer, depth) : table(alias, outer);
    }

    private Source subquery(String lateral, String alias, Scope outer, int depth) {
        List<Type> types = queries.types(3);
        Tree query = queries.query(types, outer, depth - 1);
        Scope scope = derived(alias + ".", types, outer);
        String names = String.join(", ", derived("", types, outer).names());
        return new Source(Tree.of("source", lateral, "(", new Tree.Fence("SELECT * FROM ("), query,
                new Tree.Fence(") AS fenced OFFSET 0"), ") AS ", alias, " (", names, ")"), scope);
    }

    private static Scope derived(String prefix, List<Type> types, Scope outer) {
        List<Scope.Column> columns = new ArrayList<>();
        for (Type type : types) {
            columns.add(Scope.Column.named(prefix + "c" + (columns.size() + 1), type));
        }
        Scope scope = new Scope(columns, List.of(), outer);
        return new Scope(columns, scope.names(), outer);
    }

    /** Returns a table, or an inner join of two, to which a locking clause can be applied. */
    Source lockable() {
        Source left = table("t" + ++aliases, Scope.NONE);
        if (dice.oneIn(2)) {
            return left;
        }
        Source right = table("t" + ++aliases, Scope.NONE);
        return new Source(text(left.tree, " JOIN ", right.tree, " ON ", equality(left.scope, right.scope)),
                left.scope.and(right.scope));
    }

    private Source table(String alias, Scope outer) {
        String table = dice.pick("entries", "entries", "dentries", "inodes", "inodes", "files", "kept", "small",
                "saved", "saved");
        List<Scope.Column> columns = new ArrayList<>();
        columns.add(Scope.Column.named(alias + ".inode", LONG));
        if (!table.equals("inodes")) {
            columns.add(Scope.Column.named(alias + ".parent", LONG));
            columns.add(Scope.Column.named(alias + ".name", TEXT));
        }
        if (table.equals("files")) {
            columns.addFirst(Scope.Column.named(alias + ".path", TEXT));
            columns.add(Scope.Column.named(alias + ".depth", LONG));
        }
        if (!table.equals("dentries")) {
            NUMBERS.forEach(name -> columns.add(Scope.Column.named(alias + "." + name, LONG)));
            // The column itself rejects a comparison with a text that it never has.
            columns.add(Scope.Column.named("upper(" + alias + ".type)", TEXT));
            columns.add(Scope.Column.named(alias + ".mtime", TIME));
        }
        List<String> key = table.equals("inodes")
                ? List.of(alias + ".inode")
                : List.of(alias + ".parent", alias + ".name");
        return new Source(Tree.of("source", table, " AS ", alias), new Scope(columns, key, outer));
    }

    private Source join(Source left, Scope outer, int depth) {
        if (Queries.CORRELATED && depth > 0 && dice.oneIn(4)) {
            return dice.oneIn(3) ? nested(left, outer, depth) : lateral(left, left.scope, outer, depth);
        }
        Source right = one(outer, depth);
        Scope scope = left.scope.and(right.scope);
        if (dice.oneIn(20)) {
            return new Source(Tree.of("source", left.tree, " CROSS JOIN ", right.tree), scope);
        }
        Tree equal = equality(left.scope, right.scope);
        return new Source(
                Tree.of("source", left.tree,
                        dice.pick(" JOIN ", " JOIN ", " LEFT JOIN ", " RIGHT JOIN ", " FULL JOIN "),
                        right.tree, " ON ", equal, optional(" AND ", expressions.of(BOOL, scope, Math.min(1, depth)))),
                scope);
    }

    /** Returns a join with a subquery that may refer to the columns of {@code visible}. */
    private Source lateral(Source left, Scope visible, Scope outer, int depth) {
        Source lateral = subquery("LATERAL ", "t" + ++aliases, new Scope(visible.columns(), visible.key(), outer),
                depth);
        Scope scope = left.scope.and(lateral.scope);
        return new Source(dice.oneIn(2)
                ? Tree.of("source", left.tree, " CROSS JOIN ", lateral.tree)
                : Tree.of("source", left.tree, " LEFT JOIN ", lateral.tree, " ON TRUE"), scope);
    }

    /** Returns a join whose right operand contains a lateral join. */
    private Source nested(Source left, Scope outer, int depth) {
        String type = dice.pick(" JOIN ", " LEFT JOIN ", " RIGHT JOIN ", " FULL JOIN ");
        boolean seesLeft = type.equals(" JOIN ") || type.equals(" LEFT JOIN ");
        Source first = one(outer, depth);
        Source right = lateral(first, seesLeft ? left.scope.and(first.scope) : first.scope, outer, depth);
        if (dice.oneIn(3)) {
            right = join(right, outer, depth);
        }
        return new Source(
                Tree.of("source", left.tree, type, "(", right.tree, ") ON ", equality(left.scope, right.scope)),
                left.scope.and(right.scope));
    }

    /** A column that two tables have in common is also named without one; in parentheses, so that no subquery takes it for its own. */
    private Source using(Scope outer) {
        Source left = table("t" + ++aliases, outer);
        Source right = table("t" + ++aliases, outer);
        Scope both = left.scope.and(right.scope);
        List<Scope.Column> columns = new ArrayList<>(both.columns());
        columns.add(0, Scope.Column.named("(inode)", LONG));
        return new Source(Tree.of("source", left.tree, dice.pick(" JOIN ", " LEFT JOIN ", " RIGHT JOIN "), right.tree,
                " USING (inode)"), new Scope(columns, both.key(), outer));
    }

    /** Two columns of one type that are equal, so that a join does not multiply rows. */
    private Tree equality(Scope left, Scope right) {
        for (Scope.Column column : right.columns()) {
            List<Scope.Column> same = left.of(column.type());
            if (!same.isEmpty()) {
                return text(dice.pick(same.subList(0, Math.min(2, same.size()))).tree().sql(), " = ",
                        column.tree().sql());
            }
        }
        return text("TRUE");
    }
}
