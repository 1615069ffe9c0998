package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyBounds.Part;
import io.nokv.sql.exec.bounds.KeyBounds.Span;
import io.nokv.sql.exec.scan.TableScan.Way;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.rel.ExprText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The translation of a table's restrictions into bounds of its key. An instance builds one {@link KeyAccess}. */
public final class KeyAccessBuilder {
    /** More combinations of points than this are left to the residual. Two arrays that are parameters exceed it. */
    private static final double MAX_POINTS = 65_536;
    private static final double DIRECTORY_ROWS = 64;
    private static final int MOUNT = 0;
    private static final int PARENT = 1;
    private static final int NAME = 2;

    private final ExprText text;
    private final List<Part> parts = new ArrayList<>();
    private final List<RexNode> used = new ArrayList<>();
    private final List<String> shown = new ArrayList<>();
    private final ImmutableBitSet.Builder single = ImmutableBitSet.builder();
    private TableConditions residual;
    private int points;
    private double combinations = 1;

    private KeyAccessBuilder(TableConditions conditions, ExprText text) {
        this.residual = conditions;
        this.text = text;
    }

    /** Returns the bounds of the leading columns of the primary key. */
    public static KeyAccess byKey(NamespaceTable table, TableConditions conditions, ExprText text) {
        return new KeyAccessBuilder(conditions, text).leading(table, boundColumns(table));
    }

    /** Returns bounds that leave the last column of the key open, so that the rows are scanned and not looked up. */
    public static KeyAccess byKeyPrefix(NamespaceTable table, TableConditions conditions, ExprText text) {
        return new KeyAccessBuilder(conditions, text).leading(table, table.keyColumns() - 1);
    }

    /** Returns the bounds of the primary key, or the inodes of entries if that reads less. */
    public static KeyAccess byKeyOrInode(NamespaceTable table, TableConditions conditions, ExprText text) {
        KeyAccess byKey = byKey(table, conditions, text);
        KeyAccess byInode = table.hasEntries() || table == NamespaceTable.FILES
                ? new KeyAccessBuilder(conditions, text).inodes()
                : null;
        return byInode != null && byInode.rows() < byKey.rows() ? byInode : byKey;
    }

    /** Returns the bounds of the names within a directory, as the third part after two unused ones. */
    public static KeyAccess byName(TableConditions conditions, ExprText text) {
        KeyAccessBuilder builder = new KeyAccessBuilder(conditions, text);
        builder.parts.addAll(List.of(new Part(List.of()), new Part(List.of())));
        if (!builder.addPoints(conditions.column("name"), Double.MAX_VALUE)) {
            builder.addRange(conditions.column("name"));
        }
        return builder.build(Way.KEY, DIRECTORY_ROWS);
    }

    /** Returns the mounts and the names of extended attributes as the first two parts, or null unless both are points. */
    public static @Nullable KeyAccess byAttribute(TableConditions conditions, ExprText text) {
        KeyAccessBuilder builder = new KeyAccessBuilder(conditions, text);
        // EXPLAIN checks for the index without an outer row.
        Predicate<Restriction> uncorrelated = each -> !OuterValue.isIn(each.condition());
        for (int column : new int[]{MOUNT, conditions.column("name")}) {
            Restriction chosen = Restriction
                    .fewestPoints(builder.residual.on(column).stream().filter(uncorrelated).toList());
            if (chosen == null) {
                return null;
            }
            builder.addPoints(chosen);
        }
        for (String column : List.of("value", "text")) {
            if (builder.addPoints(conditions.column(column), Double.MAX_VALUE)) {
                return builder.build(Way.KEY, builder.combinations * DIRECTORY_ROWS);
            }
            List<Restriction> range = Restriction.narrowest(builder.ranges(conditions.column(column)));
            if (range.isEmpty()) {
                range = builder.computedPrefix(conditions.column(column));
            }
            if (!range.isEmpty()) {
                // The index returns more than the range: values that are no text, or that have escapes.
                builder.parts.add(new Part(Restriction.spansOf(range)));
                range.forEach(each -> builder.take(each.condition(), false));
                break;
            }
        }
        return builder.build(Way.KEY, builder.combinations * 4 * DIRECTORY_ROWS);
    }

    /** Improves the access to a table of entries with the conditions that span several key columns. */
    public static KeyAccess withRowKeys(KeyAccess access, TableConditions conditions, ExprText text) {
        if (access.single().get(PARENT) && access.points() > NAME) {
            return access;
        }
        for (Fact.Disjunction or : conditions.facts(Fact.Disjunction.class)) {
            KeyAccess listed = new KeyAccessBuilder(conditions, text).listed(or);
            if (listed != null) {
                return listed;
            }
        }
        return access.parts() > NAME ? access : withEdges(access, text);
    }

    /** Small tables are read per mount; the rest of their key is a condition like any other. */
    private static int boundColumns(NamespaceTable table) {
        return switch (table) {
            case MOUNTS, INDEXES, QUOTAS, OWNER_QUOTAS, SNAPSHOTS, SESSIONS, OPEN_FILES, LOCKS, SUBTREES, SOURCES,
                    IMPORTS, UNREAD_DIRECTORIES, KEPT_ATTRIBUTES,
                    CHANGES, JOURNALS, CONSUMERS, SET_ASIDE_CHANGES ->
                1;
            case INODES, XATTRS, FILES, CONTENTS, EXTENTS -> 2;
            case DENTRIES, ENTRIES -> 3;
        };
    }

    private KeyAccess leading(NamespaceTable table, int columns) {
        boolean everyMount = !addMounts();
        int column = MOUNT + 1;
        while (column < columns && addPoints(column, MAX_POINTS)) {
            column++;
        }
        // A range of paths limits a walk instead of a key.
        if (column < columns && table != NamespaceTable.FILES) {
            addRange(column);
        }
        if (everyMount && parts.size() == 1) {
            parts.clear();
            shown.clear();
            return build(Way.KEY, table.estimatedRows());
        }
        return build(Way.KEY, estimate(table, points + (everyMount ? 1 : 0)));
    }

    private double estimate(NamespaceTable table, int known) {
        if (table.estimatedRows() < 1000) {
            return Math.max(1, table.estimatedRows() / 4);
        }
        if (known == table.keyColumns()) {
            return combinations;
        }
        double each = known == 1 ? table.estimatedRows() : DIRECTORY_ROWS;
        return Math.max(1, combinations * (parts.size() > known ? each / 8 : each));
    }

    private @Nullable KeyAccess inodes() {
        addMounts();
        if (!addPoints(residual.column("inode"), MAX_POINTS)) {
            return null;
        }
        single.clear(MOUNT).clear(MOUNT + 1);
        return build(Way.INODE, combinations);
    }

    /** Returns lookups for an OR whose branches all fix parent and name, or null for any other OR. */
    private @Nullable KeyAccess listed(Fact.Disjunction or) {
        List<KeyBounds> pairs = new ArrayList<>();
        List<Span> parents = new ArrayList<>();
        List<Span> names = new ArrayList<>();
        boolean exact = true;
        for (TableConditions branch : or.branches()) {
            Restriction parent = Restriction.fewestPoints(branch.on(PARENT));
            Restriction name = Restriction.fewestPoints(branch.on(NAME));
            if (parent == null || name == null) {
                return null;
            }
            pairs.add(new KeyBounds(List.of(new Part(parent.spans()), new Part(name.spans()))));
            parents.addAll(parent.spans());
            names.addAll(name.spans());
            exact &= branch.all().size() == 2 && parent.exact() && name.exact();
        }
        addMounts();
        take(or.condition(), exact);
        parts.addAll(List.of(new Part(parents), new Part(names)));
        return new KeyAccess(Way.KEY, new KeyBounds(List.copyOf(parts), List.of(), pairs), points + 2, single.build(),
                used, residual, pairs.size(), String.join(" and ", shown));
    }

    private static KeyAccess withEdges(KeyAccess access, ExprText text) {
        List<EntryEdge> edges = new ArrayList<>();
        String shown = access.text().isEmpty() ? "every mount" : access.text();
        for (Fact.RowBound bound : access.residual().facts(Fact.RowBound.class)) {
            int first = bound.columns().getFirst();
            List<Expr> values = bound.valuesOf(IntStream.rangeClosed(first, NAME).boxed().toList());
            if (first <= PARENT && first + values.size() > NAME
                    && edges.stream().noneMatch(other -> other.lower() == bound.lower())) {
                edges.add(new EntryEdge(bound.lower(), first == MOUNT ? values.getFirst() : null,
                        values.get(PARENT - first), values.get(NAME - first)));
                shown += access.used().contains(bound.condition()) ? "" : " and " + text.of(bound.condition());
            }
        }
        if (edges.isEmpty()) {
            return access;
        }
        List<Part> parts = new ArrayList<>(access.parts() == 0 ? List.of(Part.EVERY) : access.bounds().parts());
        if (parts.size() == PARENT) {
            parts.add(new Part(List.of(new Span(null, false, null, false))));
        }
        return new KeyAccess(Way.KEY, new KeyBounds(List.copyOf(parts), edges, List.of()), access.points(),
                access.single(), access.used(), access.residual(), access.rows(), shown);
    }

    /** Adds the part of the mounts, and returns whether the conditions name them. */
    private boolean addMounts() {
        if (addPoints(MOUNT, MAX_POINTS)) {
            return true;
        }
        // Mounts are few, so the rest of the key is sought in each of them.
        parts.add(Part.EVERY);
        shown.add("every mount");
        combinations *= 2;
        return false;
    }

    /** Adds the fewest points of a column, unless there are none or they give more than {@code maxCombinations}. */
    private boolean addPoints(int column, double maxCombinations) {
        Restriction chosen = Restriction.fewestPoints(residual.on(column));
        if (chosen == null || combinations * chosen.size() > maxCombinations) {
            return false;
        }
        addPoints(chosen);
        return true;
    }

    private void addPoints(Restriction chosen) {
        combinations *= chosen.size();
        points++;
        if (chosen.isOnePoint()) {
            single.set(parts.size());
        }
        parts.add(new Part(chosen.spans()));
        take(chosen.condition(), chosen.exact());
    }

    /** Returns the restrictions that can bound a scan. A prefix that is not constant may turn out empty, and would displace a better bound. */
    private List<Restriction> ranges(int column) {
        return residual.on(column).stream()
                .filter(each -> !each.range().withNull() && each.spans().stream().noneMatch(span -> span.several()
                        || (span.prefix() && !each.isConstant()) || (span.low() == null && span.high() == null)))
                .toList();
    }

    /** Returns the first restriction to prefixes that each execution computes, or an empty list. */
    private List<Restriction> computedPrefix(int column) {
        return residual.on(column).stream()
                .filter(each -> !each.range().withNull() && each.spans().stream().allMatch(Span::prefix)
                        && each.isOfParameters())
                .limit(1).toList();
    }

    private void addRange(int column) {
        List<Restriction> chosen = Restriction.narrowest(ranges(column));
        if (chosen.isEmpty()) {
            chosen = computedPrefix(column);
        }
        if (!chosen.isEmpty()) {
            boolean isText = SqlTypeUtil.inCharFamily(residual.rowType().getFieldList().get(column).getType());
            parts.add(new Part(Restriction.spansOf(chosen)));
            chosen.forEach(each -> take(each.condition(), each.exact() && (!isText || hasNoEscapes(each))));
        }
    }

    /** A text with escapes can differ from the name that has the same bytes. */
    private static boolean hasNoEscapes(Restriction restriction) {
        return restriction.isConstant() && restriction.spans().stream()
                .flatMap(span -> Stream.of(span.low(), span.high())).filter(Objects::nonNull)
                .noneMatch(bound -> bound.eval(null, null) instanceof String text && text.contains("\\"));
    }

    private void take(RexNode condition, boolean isDecided) {
        if (!used.contains(condition)) {
            used.add(condition);
        }
        shown.add(text.of(condition));
        if (isDecided) {
            residual = residual.filter(each -> !each.equals(condition));
        }
    }

    private KeyAccess build(Way way, double rows) {
        return new KeyAccess(way, new KeyBounds(List.copyOf(parts)), points, single.build(), used, residual, rows,
                String.join(" and ", shown));
    }
}
