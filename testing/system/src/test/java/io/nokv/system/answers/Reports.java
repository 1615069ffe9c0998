package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.optional;
import static io.nokv.system.answers.Tree.text;

import java.util.ArrayList;
import java.util.List;

/** What people ask of one table: totals, totals by a column, the first rows by a column. */
final class Reports {
    private final Dice dice;

    Reports(Dice dice) {
        this.dice = dice;
    }

    Tree statement() {
        boolean sizes = !dice.oneIn(4);
        Tree rows = text(" FROM ", sizes ? "entries" : "dentries", conditions(sizes));
        if (sizes && dice.oneIn(4)) {
            return Tree.of(Queries.ORDERED, "SELECT name, size, parent", rows, " ORDER BY ",
                    dice.pick("size DESC", "size", "uid, size DESC", "type"), ", parent", dice.pick("", " DESC"),
                    ", name LIMIT ", dice.below(12));
        }
        List<String> groups = new ArrayList<>();
        for (int i = dice.below(3); i > 0; i--) {
            String column = sizes
                    ? dice.pick("parent", "parent", "type", "uid", "mode", "name", "size", "split_part(name, '1', 1)")
                    : dice.pick("parent", "type", "name");
            if (!groups.contains(column)) {
                groups.add(column);
            }
        }
        List<Object> items = new ArrayList<>(groups);
        items.add("count(*)");
        if (sizes) {
            items.add("CAST(sum(size) AS BIGINT)");
            items.add(dice.pick("min(name)", "max(mtime)", "count(DISTINCT uid)", "max(size)", "count(*)"));
        }
        return text("SELECT ", Tree.list(items), rows,
                groups.isEmpty() ? "" : " GROUP BY " + String.join(", ", groups),
                dice.oneIn(4) ? optional(" HAVING count(*) > ", dice.below(4)) : "");
    }

    private Tree conditions(boolean sizes) {
        List<Object> parts = new ArrayList<>();
        for (int i = dice.below(3); i > 0; i--) {
            parts.add(parts.isEmpty() ? " WHERE " : " AND ");
            parts.add(switch (dice.below(sizes ? 8 : 5)) {
                case 0 -> "parent = " + Rows.directory(dice);
                case 1 -> "parent" + dice.pick(" > ", " <= ") + Rows.directory(dice);
                case 2 -> "parent IN (" + Rows.directory(dice) + ", " + Rows.directory(dice) + ")";
                case 3 -> "name" + dice.pick(" LIKE ", " NOT LIKE ")
                        + dice.pick("'%a'", "'%1'", "'a%'", "'%b%'", "'%'", "'_'");
                case 4 -> "type" + dice.pick(" = ", " <> ") + dice.pick("'FILE'", "'DIRECTORY'", "'FIFO'");
                case 5 -> "size" + dice.pick(" > ", " <= ", " = ", " <> ") + dice.below(8) * 100;
                case 6 -> "uid IN (" + dice.below(3) + ", " + dice.below(3) + ")";
                default -> "size BETWEEN " + dice.below(4) * 100 + " AND " + dice.below(8) * 100;
            });
        }
        return Tree.text(parts.toArray());
    }
}
