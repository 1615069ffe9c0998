package io.nokv.sql.mount;

import io.nokv.sql.mount.MountModel.Entry;
import io.nokv.sql.mount.RandomExpressions.Binding;
import io.nokv.sql.mount.RandomExpressions.Expression;
import io.nokv.sql.mount.RandomExpressions.Subject;
import io.nokv.sql.mount.RandomExpressions.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A random query or change, with the result and the effect that it has in the model. */
final class RandomStatement {
    /** The rows that a statement returns, and all entries afterwards; null for a query. */
    record Outcome(List<String> rows, List<Entry> entries) {}

    private final Random random;
    private final RandomExpressions expressions;
    private final Table table;
    private final String t;
    private final Expression<Boolean> where;
    private final boolean change;
    private String sql = "";
    private Function<Binding, Outcome> outcome;

    RandomStatement(Random random) {
        this.random = random;
        this.expressions = new RandomExpressions(random);
        int kind = random.nextInt(12);
        this.change = kind >= 7;
        this.table = expressions.table(!change || kind == 11, !change);
        this.t = table.alias();
        this.where = where();
        switch (kind) {
            case 0, 1 -> selectPaths();
            case 2 -> selectCondition();
            case 3, 4 -> join();
            case 5 -> lateralFunction();
            case 6 -> group();
            case 7, 8 -> delete();
            case 9 -> move();
            case 10 -> tag();
            default -> restore();
        }
        if (!change && sql.contains("{time}") && random.nextBoolean()) {
            sql = "SELECT q.* FROM all_mounts.snapshots s, LATERAL ("
                    + sql.replace("{time}", "s.created_at").replace("{version}", "s.read_version")
                            .replaceAll("(FROM|JOIN) SUBTREE", "$1 LATERAL SUBTREE")
                    + ") q WHERE s.label = {label}";
        }
    }

    /** Returns the text, with parameters such as {@code {mount}}. */
    String sql() {
        return sql;
    }

    boolean isChange() {
        return change;
    }

    boolean isInferable() {
        return expressions.isInferable();
    }

    Outcome outcome(Binding binding) {
        return outcome.apply(binding);
    }

    /** Names the subject at the table, in a subquery or in a path. */
    private Expression<Boolean> where() {
        int anchor = expressions.isOneMount() ? random.nextInt(7) : 6;
        Expression<Long> column = expressions.disguised(expressions.column(t));
        Expression<Boolean> naming = switch (anchor) {
            case 0 -> expressions.member(column, expressions.numbers(null, 0, true));
            case 1 -> expressions.compared(column, expressions.scalar(null, 0, true), true);
            case 2 -> new Expression<>(t + ".parent = INODE_OF(" + expressions.qualified("/a") + ")",
                    (b, row) -> b.model().inodeOf(row.mount(), row.version(), "/a") == row.parent());
            default -> new Expression<>(expressions.naming(t), (_, _) -> true);
        };
        boolean named = anchor > 2 && expressions.subject != Subject.SESSION;
        Expression<Boolean> rest = named && random.nextInt(10) == 0
                ? expressions.foreign(t)
                : expressions.condition(t, anchor < 2 ? 0 : random.nextInt(6) == 0 ? 2 : 1);
        return new Expression<>(naming.sql() + " AND " + rest.sql(),
                (b, row) -> Boolean.TRUE.equals(naming.of(b, row)) && Boolean.TRUE.equals(rest.of(b, row)));
    }

    private Stream<Entry> matching(Binding binding) {
        return table.rows().apply(binding).stream().filter(row -> where.of(binding, row));
    }

    private static String line(Object... values) {
        return Arrays.stream(values).map(value -> value == null ? "NULL" : value.toString())
                .collect(Collectors.joining("|"));
    }

    private void query(String text, BiFunction<Binding, Entry, Stream<String>> lines) {
        sql = text;
        outcome = b -> new Outcome(matching(b).flatMap(row -> lines.apply(b, row)).toList(), null);
    }

    private String fromWhere() {
        return " FROM " + table.from() + " WHERE " + where.sql();
    }

    private void selectPaths() {
        query(random.nextBoolean()
                ? "SELECT mount, PATH_OF(mount, inode) AS p" + fromWhere()
                : "SELECT mount, PATH_OF(mount, n) AS p FROM (SELECT mount, max(inode) AS n" + fromWhere()
                        + " GROUP BY mount, name) d",
                (b, row) -> Stream.of(line(row.mount(), b.model().pathOf(row.inode(), row.version()))));
    }

    private void selectCondition() {
        Expression<Boolean> shown = expressions.condition(t, 1);
        query("SELECT mount, name, " + shown.sql() + " AS c" + fromWhere(),
                (b, row) -> Stream.of(line(row.mount(), row.name(), shown.of(b, row))));
    }

    private void join() {
        Table other = expressions.table(true, true);
        String o = other.alias();
        Expression<Long> left = expressions.disguised(expressions.column(t));
        Expression<Long> right = expressions.column(o);
        Expression<Boolean> on = expressions.condition(o, 0);
        String type = expressions.one("", "LEFT ");
        query("SELECT " + t + ".mount, " + t + ".name, PATH_OF(" + o + ".mount, " + o + ".inode) AS p FROM "
                + table.from()
                + " " + type + "JOIN " + other.from() + " ON "
                + expressions.one("", o + ".mount = " + t + ".mount AND ")
                + left.sql() + " = " + right.sql() + " AND " + on.sql() + " WHERE " + where.sql(), (b, row) -> {
                    List<String> lines = other.rows().apply(b).stream()
                            .filter(each -> right.of(b, each).equals(left.of(b, row))
                                    && Boolean.TRUE.equals(on.of(b, each)))
                            .map(each -> line(row.mount(), row.name(), b.model().pathOf(each.inode(), each.version())))
                            .toList();
                    return lines.isEmpty() && !type.isEmpty()
                            ? Stream.of(line(row.mount(), row.name(), null))
                            : lines.stream();
                });
    }

    private void lateralFunction() {
        String rows = " FROM (SELECT mount, parent" + fromWhere() + ") d, LATERAL ";
        if (random.nextBoolean()) {
            query("SELECT d.mount, f.bytes" + rows + "DU(PATH_OF(d.mount, d.parent)) f",
                    (b, row) -> Stream.of(line(row.mount(), b.model().bytes(row.parent(), row.version()))));
        } else {
            query("SELECT f.mount, PATH_OF(f.mount, f.inode) AS p" + rows + "READDIRPLUS("
                    + expressions.one("d.mount, d.parent", "PATH_OF(d.mount, d.parent)") + ") f",
                    (b, row) -> b.model().children(row.parent(), row.version()).stream()
                            .map(child -> line(row.mount(), b.model().pathOf(child.inode(), row.version()))));
        }
    }

    private void group() {
        sql = "SELECT min(name) AS n, count(*) AS c" + fromWhere() + " GROUP BY " + expressions.one("", "mount, ")
                + "parent";
        outcome = b -> new Outcome(matching(b).collect(Collectors.groupingBy(Entry::parent)).values().stream()
                .map(rows -> line(rows.stream().map(Entry::name).min(String::compareTo).orElseThrow(), rows.size()))
                .toList(), null);
    }

    private static List<Entry> latest(Binding binding) {
        return binding.model().entries(MountModel.MOUNTS, binding.model().latest());
    }

    private void delete() {
        sql = "DELETE FROM " + table.sql() + " AS " + t + " WHERE type = 'FILE' AND " + where.sql()
                + " RETURNING mount, name";
        outcome = b -> {
            List<Entry> deleted = matching(b).filter(row -> !row.directory()).toList();
            return new Outcome(deleted.stream().map(row -> line(row.mount(), row.name())).toList(),
                    latest(b).stream().filter(row -> !deleted.contains(row)).toList());
        };
    }

    /** Returns the directory /b of the written row's mount. */
    private String directory() {
        return expressions.disguised(new Expression<>(expressions.one("INODE_OF('/b')", "(SELECT INODE_OF('/b'))",
                "(SELECT max(inode) FROM entries WHERE name = 'b')", "(SELECT inode FROM dentries WHERE name = 'b')"),
                (_, _) -> null)).sql();
    }

    private void move() {
        sql = "UPDATE " + table.sql() + " AS " + t + " SET parent = " + directory() + " WHERE type = 'FILE' AND "
                + where.sql()
                + " RETURNING mount, PATH_OF(mount, inode), parent = INODE_OF('/b')";
        outcome = b -> {
            List<Entry> moved = matching(b).filter(row -> !row.directory()).toList();
            return new Outcome(moved.stream().map(row -> line(row.mount(), "/b/" + row.name(), true)).toList(),
                    latest(b).stream().map(row -> moved.contains(row)
                            ? new Entry(row.mount(), row.version(), b.model().inodeOf(row.mount(), row.version(), "/b"),
                                    row.inode(), row.name(), false, row.size())
                            : row).toList());
        };
    }

    private String writtenMount() {
        return expressions.isOneMount() && random.nextBoolean() ? expressions.mountValue() : "mount";
    }

    private void tag() {
        sql = "INSERT INTO xattrs (mount, inode, name, text) SELECT " + writtenMount() + ", "
                + expressions.disguised(new Expression<>("inode", (_, _) -> null)).sql() + ", 'user.k', name"
                + fromWhere()
                + " RETURNING mount, PATH_OF(mount, inode), text";
        outcome = b -> new Outcome(matching(b)
                .map(row -> line(row.mount(), b.model().pathOf(row.inode(), row.version()), row.name())).toList(),
                latest(b));
    }

    /** Creates a file in the latest /b for each row, which may be a historical one. */
    private void restore() {
        sql = "INSERT INTO entries (mount, parent, name) SELECT " + writtenMount() + ", " + directory()
                + ", 'new-' || name"
                + fromWhere() + " RETURNING mount, PATH_OF(mount, inode)";
        outcome = b -> {
            List<Entry> all = new ArrayList<>(latest(b));
            matching(b).forEach(row -> all.add(new Entry(row.mount(), b.model().latest(),
                    b.model().inodeOf(row.mount(), b.model().latest(), "/b"), 0, "new-" + row.name(), false, 0)));
            return new Outcome(matching(b).map(row -> line(row.mount(), "/b/new-" + row.name())).toList(), all);
        };
    }
}
