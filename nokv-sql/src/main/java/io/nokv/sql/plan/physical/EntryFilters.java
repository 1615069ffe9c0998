package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.tree.EntryFilter;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.BlockConditionFinder;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessFinder;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.rel.ExprText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.util.ImmutableBitSet;

/** The translation of the conditions of a tree walk into an {@link EntryFilter}. */
public final class EntryFilters {
    private static final int NAME_OF_ENTRIES = NamespaceTable.ENTRIES.column("name");

    private EntryFilters() {}

    /** Translates {@code conditions} over the given columns. */
    public static EntryFilter of(List<TableColumn> table, List<RexNode> conditions) {
        List<String> names = table.stream().map(TableColumn::name).toList();
        List<Condition> cheap = new ArrayList<>();
        List<RexNode> rest = new ArrayList<>();
        for (RexNode condition : conditions) {
            Condition found = new BlockConditionFinder(names).find(condition);
            if (found == null) {
                rest.add(condition);
            } else {
                cheap.add(found);
            }
        }
        addNameBounds(rest, names.indexOf("name"), cheap);
        int[] read = RelOptUtil.InputFinder.bits(rest, null).toArray();
        if (!Portability.arePortable(rest)
                || !Arrays.stream(read).mapToObj(names::get).allMatch(BlockConditions::isOfEntry)) {
            return new EntryFilter(List.copyOf(cheap), null);
        }
        List<Condition> complete = new ArrayList<>(cheap);
        if (!rest.isEmpty()) {
            complete.add(BlockConditions.onRows(table, read,
                    LeafLowering.conjunction(rest, new ExprCompiler(i -> Arrays.binarySearch(read, i)))));
        }
        return new EntryFilter(List.copyOf(cheap), List.copyOf(complete));
    }

    /** Adds the bounds that the conditions put on the name. The search for them works on the columns of {@code entries}. */
    private static void addNameBounds(List<RexNode> conditions, int name, List<Condition> into) {
        RexShuttle toEntries = new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return new RexInputRef(NAME_OF_ENTRIES, ref.getType());
            }
        };
        List<RexNode> ofName = conditions.stream()
                .filter(each -> Portability.isPortable(each)
                        && RelOptUtil.InputFinder.bits(each).equals(ImmutableBitSet.of(name)))
                .map(each -> each.accept(toEntries)).toList();
        if (ofName.isEmpty()) {
            return;
        }
        ExprText text = ExprText.of(NamespaceTable.ENTRIES.columns().stream().map(TableColumn::name).toList());
        KeyAccess access = new KeyAccessFinder(NamespaceTable.ENTRIES, 0, ExprCompiler.plain(), text).findNames(ofName);
        if (!access.text().isEmpty()) {
            into.addFirst(BlockConditions.nameWithin(access.bounds()));
        }
    }
}
