package io.nokv.sql.plan.effect;

import io.nokv.sql.plan.effect.FlatQuery.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * The order in which the items of a query are joined. Calls keep their written order, and every table precedes a call if it can. The exception is a table
 * that only the call's result joins: it is part of that condition, and before the call it would form a cross product.
 */
final class CallOrder {
    private final FlatQuery query;
    private final Function<Item, Placed> placed;
    private final List<Item> order = new ArrayList<>();
    private final List<Item> waiting;
    private ImmutableBitSet available = ImmutableBitSet.of();

    private CallOrder(FlatQuery query, Function<Item, Placed> placed) {
        this.query = query;
        this.placed = placed;
        this.waiting = new ArrayList<>(query.items);
    }

    static List<Item> of(FlatQuery query, Function<Item, Placed> placed) {
        CallOrder state = new CallOrder(query, placed);
        for (Item call : query.items) {
            if (call.kind != FlatQuery.Kind.ROWS) {
                state.addTablesBefore(call);
                state.add(call);
            }
        }
        List.copyOf(state.waiting).forEach(state::add);
        return state.order;
    }

    private void add(Item item) {
        waiting.remove(item);
        order.add(item);
        available = available.union(item.columns());
    }

    private void addTablesBefore(Item call) {
        ImmutableBitSet results = ImmutableBitSet.of();
        for (Item item : waiting) {
            if (item.kind != FlatQuery.Kind.ROWS) {
                results = results.union(placed.apply(item).results().shift(item.firstColumn));
            } else if (item.reads().intersects(results)) {
                results = results.union(item.columns());
            }
        }
        Map<Boolean, List<ImmutableBitSet>> links = Stream
                .concat(query.conditions.stream().map(FlatQuery::columnsOf),
                        waiting.stream().map(item -> item.reads().union(item.columns())))
                .collect(Collectors.partitioningBy(results::intersects));
        List<ImmutableBitSet> independent = links.getOrDefault(false, List.of());
        ImmutableBitSet input = connected(available.union(call.reads())
                .union(ImmutableBitSet.union(call.scope.stream().map(Item::columns).toList())), independent);
        ImmutableBitSet later = connected(ImmutableBitSet
                .union(query.conditions.stream().map(FlatQuery::columnsOf).filter(results::intersects).toList()),
                independent).except(input);
        for (Item item : List.copyOf(waiting)) {
            if (item.kind == FlatQuery.Kind.ROWS && available.contains(item.reads())
                    && !item.columns().intersects(later)) {
                add(item);
            }
        }
    }

    /** Returns the columns that a chain of links connects with {@code start}. */
    private static ImmutableBitSet connected(ImmutableBitSet start, List<ImmutableBitSet> links) {
        ImmutableBitSet grown = start.union(ImmutableBitSet.union(links.stream().filter(start::intersects).toList()));
        return grown.equals(start) ? start : connected(grown, links);
    }
}
