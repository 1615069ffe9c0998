package io.nokv.sql.plan.physical;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.catalog.FactColumn;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.scan.PathConditions;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Like;
import io.nokv.sql.plan.condition.Fact;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.Restriction;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ExprText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/** The translation of a table's facts into conditions on column batches, which are checked before any row is built. */
final class BlockLowering {
    private BlockLowering() {}

    /**
     * The conditions that were translated, and the others.
     *
     * @param early need no row and cannot fail on one
     */
    record Split(List<Condition> early, TableConditions rest) {}

    /**
     * The conditions of a tree walk that can be checked on entries.
     *
     * @param cheap the walk still checks all conditions on the rows that pass these
     * @param complete the equivalent of all conditions, or null if some of them need the path or more than the entry
     */
    record TreeFilter(List<Condition> cheap, @Nullable List<Condition> complete) {}

    static Split split(TableConditions conditions) {
        List<Condition> early = new ArrayList<>();
        Set<RexNode> translated = Collections.newSetFromMap(new IdentityHashMap<>());
        List<String> columns = conditions.rowType().getFieldNames();
        for (Fact fact : conditions.facts(Fact.class)) {
            Condition found = switch (fact) {
                case Restriction restriction when restriction.exact() ->
                    within(columns.get(restriction.subject().column()), restriction);
                case Fact.TextPattern pattern when columns.get(pattern.column()).equals("name") -> matching(pattern);
                default -> null;
            };
            if (found != null && translated.add(fact.condition())) {
                early.add(found);
            }
        }
        return new Split(early, conditions.filter(condition -> !translated.contains(condition)));
    }

    static TreeFilter ofTree(List<TableColumn> table, TableConditions conditions, ExprText text) {
        Split split = split(conditions);
        List<Condition> cheap = new ArrayList<>(split.early);
        KeyAccess names = KeyAccessBuilder.byName(split.rest.filter(Portability::isPortable), text);
        if (!names.used().isEmpty()) {
            cheap.addFirst(BlockConditions.nameWithin(names.bounds()));
        }
        List<RexNode> rest = split.rest.all();
        int[] read = RelOptUtil.InputFinder.bits(rest, null).toArray();
        if (Portability.neededSubQueries(rest) == null
                || !Arrays.stream(read).mapToObj(i -> table.get(i).name()).allMatch(BlockConditions::isOfEntry)) {
            return new TreeFilter(List.copyOf(cheap), null);
        }
        List<Condition> complete = new ArrayList<>(cheap);
        if (!rest.isEmpty()) {
            Condition ofRows = BlockConditions.onRows(table, read, LeafShape.conjunction(rest, read));
            FactColumn only = read.length == 1 ? FactColumn.named(table.get(read[0]).name()) : null;
            complete.add(only != null && only.field.isText() && rest.stream().allMatch(RexUtil::isDeterministic)
                    ? BlockConditions.onDistinctTexts(only.field, ofRows)
                    : ofRows);
        }
        return new TreeFilter(List.copyOf(cheap), List.copyOf(complete));
    }

    /**
     * Returns all conditions of a walk for a scan that knows the paths of its directories. Returns null if they need more than paths and entries, or
     * if the bounds are narrower than a directory.
     */
    static @Nullable PathConditions onPaths(List<TableColumn> table, TableConditions conditions, WalkBounds bounds) {
        Split split = split(conditions);
        List<RexNode> rest = split.rest.all();
        int[] read = RelOptUtil.InputFinder.bits(rest, null).toArray();
        boolean isOfPathsAndEntries = Arrays.stream(read).mapToObj(i -> table.get(i).name())
                .allMatch(name -> name.equals("path") || name.equals("depth") || BlockConditions.isOfEntry(name));
        return isOfPathsAndEntries && WalkAccess.mayReadWholeDirectory(conditions, bounds)
                && Portability.neededSubQueries(conditions.all()) != null
                        ? new PathConditions(bounds, split.early, new BlockReader(table, read),
                                LeafShape.conjunction(rest, read), null)
                        : null;
    }

    private static @Nullable Condition within(String column, Restriction restriction) {
        boolean isType = column.equals("type");

        if (!(isType || BlockConditions.isNumber(column))
                || !restriction.operands().stream().allMatch(BlockLowering::isSimple)) {
            return null;
        }
        ColumnRange range = restriction.range();
        Function<@Nullable Frame, Condition> bind = frame -> isType
                ? types(range, frame)
                : numbers(column, range, frame);
        return restriction.isConstant() ? bind.apply(null) : BlockConditions.computed(bind);
    }

    /** Returns whether a bound may be evaluated before the other conditions, and on any node. */
    private static boolean isSimple(RexNode operand) {
        return Portability.isPortable(operand)
                && !SqlTypeUtil.isApproximateNumeric(
                        Objects.requireNonNullElse(operand.getType().getComponentType(), operand.getType()))
                && (operand instanceof RexLiteral || RexUtil.removeCast(operand) instanceof RexDynamicParam
                        || operand.getType().getSqlTypeName() == SqlTypeName.TIMESTAMP);
    }

    private static Condition types(ColumnRange range, @Nullable Frame frame) {
        return BlockConditions
                .isOneOf(Arrays.stream(FileType.values()).filter(type -> range.contains(type.name(), frame)).toList());
    }

    private static Condition numbers(String column, ColumnRange range, @Nullable Frame frame) {
        List<KeyRanges.Longs> numbers = KeyRanges.longs(range.spans(), Long.MIN_VALUE, null, frame);
        return BlockConditions.within(column, numbers.stream().mapToLong(KeyRanges.Longs::from).toArray(),
                numbers.stream().mapToLong(KeyRanges.Longs::to).toArray(), range.withNull());
    }

    private static @Nullable Condition matching(Fact.TextPattern pattern) {
        Like like = pattern.like();
        if (like.isPrefixOnly() && isPlain(like.prefix())) {
            return BlockConditions.startsWith(like.prefix(), pattern.negated());
        }
        return like.suffix() != null && isPlain(like.suffix())
                ? BlockConditions.endsWith(like.suffix(), pattern.negated())
                : null;
    }

    private static boolean isPlain(String text) {
        return text.chars().allMatch(c -> c <= Byte.MAX_VALUE && NameEscapes.isPlain((byte) c));
    }
}
