package io.nokv.sql.mount;

import io.nokv.sql.mount.MountModel.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random expressions over inode numbers, each as SQL text and as a function over the model. All tables of a statement are
 * about the same mounts, its subject. The statement names them once, and the engine has to infer them everywhere else.
 */
final class RandomExpressions {
    /**
     * The values that one execution gives to a statement.
     *
     * @param mount the value of the parameter {@code {mount}}
     * @param past the index of the snapshot that historical tables read
     * @param directory the value of the parameter {@code {path}}
     */
    record Binding(MountModel model, String session, String mount, int past, String directory) {}

    /** SQL text, and its value for a row of the table that it refers to. */
    record Expression<T>(String sql, BiFunction<Binding, Entry, T> meaning) {
        T of(Binding binding, Entry row) {
            return meaning.apply(binding, row);
        }
    }

    /** A table in FROM. */
    record Table(String sql, String alias, Function<Binding, List<Entry>> rows) {
        String from() {
            return sql + " " + alias;
        }
    }

    /** The way in which a statement names its mounts. */
    enum Subject {
        SESSION, LITERAL, PARAMETER, SEVERAL, ALL
    }

    final Subject subject;
    private final Random random;
    private final String literal;
    private final boolean historical;
    private int aliases;
    /** Whether a table or a path names a mount of its own, which may differ from the subject. */
    private boolean foreign;

    RandomExpressions(Random random) {
        this.random = random;
        this.subject = one(Subject.SESSION, Subject.LITERAL, Subject.LITERAL, Subject.PARAMETER, Subject.PARAMETER,
                one(Subject.SEVERAL, Subject.ALL), one(Subject.SEVERAL, Subject.ALL));
        this.literal = MountModel.MOUNTS.get(random.nextInt(3));
        this.historical = random.nextBoolean();
    }

    @SafeVarargs
    final <T> T one(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean isOneMount() {
        return subject != Subject.SEVERAL && subject != Subject.ALL;
    }

    /** Returns whether the statement is about one mount throughout, so that the engine must not reject it. */
    boolean isInferable() {
        return isOneMount() && !foreign;
    }

    List<String> mounts(Binding binding) {
        return switch (subject) {
            case SESSION -> List.of(binding.session);
            case LITERAL -> List.of(literal);
            case PARAMETER -> List.of(binding.mount);
            case SEVERAL -> MountModel.MOUNTS.stream().filter(mount -> !mount.equals(literal)).toList();
            case ALL -> MountModel.MOUNTS;
        };
    }

    /** Returns the subject as a value. It must be one mount. */
    String mountValue() {
        return subject == Subject.SESSION
                ? "CURRENT_CATALOG"
                : subject == Subject.LITERAL ? "'" + literal + "'" : "{mount}";
    }

    /** Returns a path in the subject. It must be one mount. */
    String qualified(String path) {
        return switch (subject) {
            case LITERAL -> "'" + literal + ":" + path + "'";
            case PARAMETER -> "{mount} || ':" + path + "'";
            default -> "'" + path + "'";
        };
    }

    /** Returns the condition that names the subject for a table. */
    String naming(String alias) {
        return switch (subject) {
            case SESSION, ALL -> alias + ".size >= 0";
            case LITERAL, PARAMETER -> alias + ".mount = " + mountValue();
            case SEVERAL -> alias + ".mount <> '" + literal + "'";
        };
    }

    Table table(boolean mayBePast, boolean mayBeFunction) {
        boolean past = mayBePast && historical && random.nextBoolean();
        String sql = (subject == Subject.ALL ? "all_mounts.entries" : "entries")
                + (past ? " FOR SYSTEM_TIME AS OF {time}" : "");
        if (mayBeFunction && isOneMount() && random.nextInt(5) == 0) {
            sql = "SUBTREE(" + qualified("/") + (past ? ", snapshot => {version})" : ")");
        }
        return new Table(sql, "t" + aliases++, b -> b.model.entries(mounts(b), past ? b.past : b.model().latest()));
    }

    Expression<Long> column(String alias) {
        return random.nextBoolean()
                ? new Expression<>(alias + ".inode", (_, row) -> row.inode())
                : new Expression<>(alias + ".parent", (_, row) -> row.parent());
    }

    /** Returns a path without a mount. It means the mount and version of the row that it is used with. */
    Expression<Long> path() {
        String path = one("/a", "/b", "/c", "/a", "/b", "/a/f00", "/b/d0", "/c/f01", "/none", null);
        return new Expression<>("INODE_OF(" + (path == null ? "{path}" : "'" + path + "'") + ")",
                (b, row) -> b.model.inodeOf(row.mount(), row.version(), path == null ? b.directory : path));
    }

    /** Wraps a number in operators that leave its value unchanged. */
    Expression<Long> disguised(Expression<Long> number) {
        String form = random.nextBoolean()
                ? "%s"
                : one("(%s + 0)", "(%s * 1)", "abs(%s)", "(-(-%s))", "CAST(CAST(%s AS VARCHAR) AS BIGINT)",
                        "CAST(CAST(%s AS DECIMAL(19)) AS BIGINT)", "NULLIF(%s, 0)", "bitor(%s, 0)",
                        "CAST(%s || '' AS BIGINT)", "(ARRAY[0] || %s)[2]",
                        "CAST(jsonb_build_object('n', %s) ->> 'n' AS BIGINT)",
                        "COALESCE(%s, 0)", "GREATEST(%s, 0)", "CASE WHEN CURRENT_USER <> '' THEN %s END");
        boolean zero = form.startsWith("COALESCE") || form.startsWith("GREATEST");
        return new Expression<>(form.replace("%s", number.sql), (b, row) -> {
            Long value = number.of(b, row);
            return value == null && zero ? (Long) 0L : value;
        });
    }

    private Expression<Boolean> plain(String alias) {
        long size = random.nextInt(4);
        String name = one("b", "d1", "f02", "f1");
        return switch (random.nextInt(4)) {
            case 0 -> new Expression<>(alias + ".size = " + size, (_, row) -> row.size() == size);
            case 1 -> new Expression<>(alias + ".size <= " + size, (_, row) -> row.size() <= size);
            case 2 -> new Expression<>(alias + ".name < '" + name + "'", (_, row) -> row.name().compareTo(name) < 0);
            default -> new Expression<>(alias + ".type = 'DIRECTORY'", (_, row) -> row.directory());
        };
    }

    /** Returns a condition in SQL's three-valued logic. */
    Expression<Boolean> condition(String alias, int depth) {
        Expression<Long> column = disguised(column(alias));
        return switch (random.nextInt(depth == 0 ? 4 : 14)) {
            case 0, 1 -> plain(alias);
            case 2 -> compared(column, disguised(path()));
            case 3 -> new Expression<>("PATH_OF(" + alias + ".mount, " + alias + ".inode) LIKE '/a%'",
                    (b, row) -> b.model.pathOf(row.inode(), row.version()).startsWith("/a"));
            case 4, 5 -> compared(column, disguised(scalar(alias, depth - 1, false)));
            case 6, 7, 8 -> member(column, numbers(alias, depth - 1, false));
            case 9 -> exists(alias, depth - 1);
            case 10 -> pair(alias, depth - 1);
            case 11 -> {
                Expression<Boolean> inner = condition(alias, depth);
                yield random.nextBoolean()
                        ? not(inner)
                        : new Expression<>("CASE WHEN " + inner.sql + " THEN 1 ELSE 0 END = 1",
                                (b, row) -> Boolean.TRUE.equals(inner.of(b, row)));
            }
            default -> {
                Expression<Boolean> left = condition(alias, depth);
                Expression<Boolean> right = condition(alias, 0);
                boolean or = random.nextInt(3) > 0;
                yield new Expression<>("(" + left.sql + (or ? " OR " : " AND ") + right.sql + ")",
                        (b, row) -> fold(Stream.of(left.of(b, row), right.of(b, row)), or));
            }
        };
    }

    /** Returns a comparison with a path or a subquery that names a mount of its own. */
    Expression<Boolean> foreign(String alias) {
        foreign = true;
        String mount = MountModel.MOUNTS.get(random.nextInt(3));
        Expression<Long> column = column(alias);
        if (random.nextBoolean()) {
            return compared(column, new Expression<>("INODE_OF('" + mount + ":/a')",
                    (b, row) -> b.model.inodeOf(mount, row.version(), "/a")));
        }
        return member(column, new Expression<>("SELECT inode FROM entries WHERE size < 2 AND mount = '" + mount + "'",
                (b, _) -> b.model.entries(List.of(mount), b.model().latest()).stream().filter(e -> e.size() < 2)
                        .map(Entry::inode).toList()));
    }

    private static Expression<Boolean> not(Expression<Boolean> inner) {
        return new Expression<>("NOT (" + inner.sql + ")", (b, row) -> {
            Boolean value = inner.of(b, row);
            return value == null ? null : (Boolean) !value;
        });
    }

    /** Returns the OR of the values if {@code decisive} is true, else their AND. */
    private static Boolean fold(Stream<Boolean> values, boolean decisive) {
        List<Boolean> all = values.collect(Collectors.toCollection(ArrayList::new));
        return all.contains(decisive) ? (Boolean) decisive : all.contains(null) ? null : (Boolean) !decisive;
    }

    private static Boolean compare(Long left, String operator, Long right) {
        IntPredicate test = switch (operator) {
            case "=" -> order -> order == 0;
            case "<>" -> order -> order != 0;
            case "<" -> order -> order < 0;
            default -> order -> order >= 0;
        };
        return (left == null || right == null) ? null : (Boolean) test.test(left.compareTo(right));
    }

    Expression<Boolean> compared(Expression<Long> left, Expression<Long> right) {
        return compared(left, right, false);
    }

    /** @param naming whether the comparison must give the left side the mount of the right side */
    Expression<Boolean> compared(Expression<Long> left, Expression<Long> right, boolean naming) {
        boolean bySubtraction = !naming && random.nextInt(8) == 0;
        String operator = one("=", "=", "=", "<>", "<", ">=");
        // An inequality of rows is an OR over their columns, and one term of an OR names no mount.
        if (random.nextInt(10) == 0 && !(naming && operator.equals("<>"))) {
            return new Expression<>("(" + left.sql + ", 0) " + operator + " (" + right.sql + ", 0)",
                    (b, row) -> compare(left.of(b, row), operator, right.of(b, row)));
        }
        if (random.nextInt(8) == 0) {
            return new Expression<>(left.sql + " IS DISTINCT FROM " + right.sql,
                    (b, row) -> !Objects.equals(left.of(b, row), right.of(b, row)));
        }
        return new Expression<>(left.sql + (bySubtraction
                ? " - " + right.sql + " " + operator + " 0"
                : " " + operator + " " + right.sql), (b, row) -> compare(left.of(b, row), operator, right.of(b, row)));
    }

    Expression<Boolean> member(Expression<Long> number, Expression<List<Long>> set) {
        String form = one("IN", "IN", "IN", "NOT IN", "NOT IN", "= ANY", "<> ALL", "< ANY", ">= ALL");
        String operator = form.equals("IN") ? "=" : form.equals("NOT IN") ? "<>" : form.substring(0, form.indexOf(' '));
        boolean any = form.equals("IN") || form.endsWith("ANY");
        String operand = form.endsWith("IN") || random.nextBoolean() ? set.sql : "ARRAY(" + set.sql + ")::bigint[]";
        return new Expression<>(number.sql + " " + form + " (" + operand + ")",
                (b, row) -> fold(set.of(b, row).stream().map(each -> compare(number.of(b, row), operator, each)), any));
    }

    /** Returns the FROM and WHERE of a subquery, and its rows for a row of the outer table, if there is one. */
    private Expression<List<Entry>> source(Table table, String outer, int depth, boolean naming) {
        Expression<Boolean> condition = condition(table.alias, depth);
        int tie = outer == null ? -1 : random.nextInt(6);
        String sql = "FROM " + table.from() + " WHERE " + (naming ? naming(table.alias) + " AND " : "") + condition.sql
                + switch (tie) {
                    case 0 -> " AND " + table.alias + ".size = " + outer + ".size";
                    case 1 -> " AND " + table.alias + ".mount = " + outer + ".mount";
                    case 2 -> " AND " + table.alias + ".parent = " + outer + ".parent";
                    default -> "";
                };
        return new Expression<>(sql, (b, row) -> table.rows.apply(b).stream().filter(each -> switch (tie) {
            case 0 -> each.size() == row.size();
            case 1 -> each.mount().equals(row.mount());
            case 2 -> each.parent() == row.parent();
            default -> true;
        } && Boolean.TRUE.equals(condition.of(b, each))).toList());
    }

    private Expression<Boolean> exists(String outer, int depth) {
        Table table = table(true, true);
        Expression<List<Entry>> source = source(table, outer, depth, false);
        Expression<Long> inner = disguised(column(table.alias));
        Expression<Long> other = column(outer);
        Expression<Boolean> exists = new Expression<>(
                "EXISTS (SELECT 1 " + source.sql + " AND " + inner.sql + " = " + other.sql + ")",
                (b, row) -> source.of(b, row).stream().anyMatch(each -> inner.of(b, each).equals(other.of(b, row))));
        return random.nextBoolean() ? exists : not(exists);
    }

    private Expression<Boolean> pair(String outer, int depth) {
        Table table = table(true, true);
        Expression<List<Entry>> source = source(table, null, depth, false);
        Expression<Long> other = column(outer);
        boolean grouped = random.nextBoolean();
        Expression<Boolean> in = new Expression<>("(" + outer + ".mount, " + other.sql + ") IN (SELECT mount, "
                + (grouped ? "min(inode) " + source.sql + " GROUP BY mount, size)" : "inode " + source.sql + ")"),
                (b, row) -> source.of(b, row).stream()
                        .collect(Collectors.toMap(each -> List.of(each.mount(), grouped ? each.size() : each.inode()),
                                Entry::inode, Math::min))
                        .containsValue(other.of(b, row)));
        return random.nextBoolean() ? in : not(in);
    }

    /** Returns a scalar subquery. It names the subject if {@code naming} is true. */
    Expression<Long> scalar(String outer, int depth, boolean naming) {
        Table table = table(true, true);
        Expression<List<Entry>> source = source(table, outer, depth, naming);
        Expression<Long> column = disguised(column(table.alias));
        boolean lowest = random.nextBoolean();
        return new Expression<>(random.nextInt(3) == 0
                ? "(SELECT " + column.sql + " " + source.sql + " ORDER BY 1" + (lowest ? "" : " DESC") + " LIMIT 1)"
                : "(SELECT " + (lowest ? "min(" : "max(") + column.sql + ") " + source.sql + ")",
                (b, row) -> source.of(b, row).stream().map(each -> column.of(b, each))
                        .min(lowest ? Comparator.<Long>naturalOrder() : Comparator.<Long>reverseOrder()).orElse(null));
    }

    /** Returns a query with one column of inode numbers. It names the subject if {@code naming} is true. */
    Expression<List<Long>> numbers(String outer, int depth, boolean naming) {
        int kind = random.nextInt(naming ? 10 : 12);
        if (kind >= 10) {
            Expression<Long> first = path();
            Expression<Long> second = path();
            return new Expression<>(one("VALUES (%s), (%s)", "SELECT %s UNION SELECT %s",
                    "SELECT u FROM unnest(ARRAY[%s, %s]) u").formatted(first.sql, second.sql),
                    (b, row) -> Stream.of(first.of(b, row), second.of(b, row)).toList());
        }
        return kind >= 8 ? setOperation(outer, depth, naming) : selected(outer, depth, naming);
    }

    private Expression<List<Long>> setOperation(String outer, int depth, boolean naming) {
        Expression<List<Long>> left = selected(outer, depth, naming);
        Expression<List<Long>> right = selected(outer, 0, false);
        String operator = one("UNION", "UNION ALL", "INTERSECT", "EXCEPT");
        return new Expression<>("(" + left.sql + ") " + operator + " (" + right.sql + ")", (b, row) -> {
            List<Long> result = new ArrayList<>(left.of(b, row));
            switch (operator) {
                case "INTERSECT" -> result.retainAll(right.of(b, row));
                case "EXCEPT" -> result.removeAll(right.of(b, row));
                default -> result.addAll(right.of(b, row));
            }
            return result;
        });
    }

    private Expression<List<Long>> selected(String outer, int depth, boolean naming) {
        Table table = table(true, true);
        int kind = random.nextInt(9);
        // Kind 4 always names the subject: INODE_OF may look up the paths of one mount in another.
        Expression<List<Entry>> source = source(table, kind < 5 ? outer : null, depth, naming || kind == 4);
        Expression<Long> column = disguised(column(table.alias));
        String t = table.alias;
        String plain = "SELECT " + column.sql + " AS n " + source.sql;
        BiFunction<Binding, Entry, List<Long>> all = (b, row) -> source.of(b, row).stream()
                .map(each -> column.of(b, each)).toList();
        return switch (kind) {
            case 0 -> new Expression<>(one(plain, plain.replaceFirst("SELECT", "SELECT DISTINCT")), all);
            case 1, 2, 3 -> new Expression<>(one("SELECT min(%s) %s GROUP BY size", "SELECT min(%s) %s GROUP BY size",
                    "SELECT min(%s) OVER (PARTITION BY size) %s",
                    "SELECT first_value(%1$s) OVER (PARTITION BY size ORDER BY %1$s) %2$s",
                    "SELECT percentile_disc(0) WITHIN GROUP (ORDER BY %s) %s GROUP BY size")
                    .formatted(column.sql, source.sql),
                    (b, row) -> source.of(b, row).stream()
                            .collect(Collectors.toMap(Entry::size, each -> column.of(b, each), Math::min)).values()
                            .stream().toList());
            case 4 -> new Expression<>("SELECT INODE_OF(PATH_OF(" + t + ".mount, " + t + ".inode)) " + source.sql,
                    (b, row) -> source.of(b, row).stream().map(Entry::inode).toList());
            case 5 -> new Expression<>(one("SELECT n FROM (%s) d", "WITH w AS (%s) SELECT n FROM w",
                    "SELECT g FROM (%s) d, LATERAL generate_series(CAST(d.n AS BIGINT), CAST(d.n AS BIGINT)) x (g)",
                    "SELECT u FROM unnest(CAST(ARRAY(%s) AS BIGINT ARRAY)) u",
                    "SELECT unnest(array_agg(n)) FROM (%s) d",
                    "SELECT CAST(e AS BIGINT) FROM (SELECT json_agg(n) AS j FROM (%s) d) a, json_array_elements_text(j) e")
                    .formatted(plain), all);
            case 6 -> new Expression<>("SELECT lag(" + column.sql + ") OVER (ORDER BY mount, name) " + source.sql,
                    (b, row) -> {
                        List<Long> values = source.of(b, row).stream()
                                .sorted(Comparator.comparing(Entry::mount).thenComparing(Entry::name))
                                .map(each -> column.of(b, each)).collect(Collectors.toCollection(ArrayList::new));
                        Collections.rotate(values, 1);
                        if (!values.isEmpty()) {
                            values.set(0, null);
                        }
                        return values;
                    });
            default -> descendants(table, source, kind == 8);
        };
    }

    /** Returns the children of the source's rows by an outer join, or these rows and all below them by recursion. */
    private Expression<List<Long>> descendants(Table table, Expression<List<Entry>> source, boolean recursive) {
        Table child = table(true, false);
        String c = child.alias;
        String first = "SELECT " + table.alias + ".inode AS n " + source.sql;
        String sql = recursive
                ? "WITH RECURSIVE r%3$s (n) AS (%1$s UNION ALL SELECT %3$s.inode FROM r%3$s JOIN %2$s ON %3$s.parent = n) SELECT n FROM r%3$s"
                : "SELECT %3$s.inode FROM (%1$s) d LEFT JOIN %2$s ON %3$s.parent = d.n";
        return new Expression<>(sql.formatted(first, child.from(), c), (b, row) -> {
            List<Long> open = source.of(b, row).stream().map(Entry::inode)
                    .collect(Collectors.toCollection(ArrayList::new));
            List<Long> joined = new ArrayList<>();
            for (int i = 0; i < open.size(); i++) {
                long parent = open.get(i);
                List<Long> children = child.rows.apply(b).stream().filter(each -> each.parent() == parent)
                        .map(Entry::inode).toList();
                (recursive ? open : joined).addAll(children);
                if (children.isEmpty()) {
                    joined.add(null);
                }
            }
            return recursive ? open : joined;
        });
    }
}
