package io.nokv.sql.exec;

import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values that the immutable operators and expressions of a plan compute once for each execution. Used by one thread. */
public final class Memos {
    /** The cached results of a subquery. */
    public interface Memo {
        void close();
    }

    private final StatementMemory memory;
    private final Consumer<TableFunction> beforeEffect;
    private final @Nullable Memo[] subQueries;
    private final IdentityHashMap<Object, @Nullable Object> states = new IdentityHashMap<>();
    private final List<Runnable> closers = new ArrayList<>(0);
    private long effects;
    private boolean hasRunEffect;

    /** @param beforeEffect throws if a function with an effect may not run */
    Memos(int slots, StatementMemory memory, Consumer<TableFunction> beforeEffect) {
        this.subQueries = new Memo[slots];
        this.memory = memory;
        this.beforeEffect = beforeEffect;
    }

    /** Returns the cached results of the subquery that has this slot. */
    public <T extends Memo> T ofSubQuery(int slot, Class<T> type, Function<MemoryBudget, T> create) {
        if (subQueries[slot] == null) {
            subQueries[slot] = create.apply(memory.budget);
        }
        return type.cast(subQueries[slot]);
    }

    /** Returns the state that its owner, such as an operator, keeps for this execution. */
    @SuppressWarnings("unchecked")
    public <T> T stateOf(Object owner, Supplier<T> first) {
        return (T) states.computeIfAbsent(owner, _ -> first.get());
    }

    /** Returns the state of an owner, or null if it has none yet. */
    public @Nullable Object stateIfPresent(Object owner) {
        return states.get(owner);
    }

    /** Registers an action that releases such a state when the execution closes. */
    public void onClose(Runnable action) {
        closers.add(action);
    }

    /** Runs a function with an effect. With constant arguments it runs only once, however often its operator is opened. */
    public <T> T runEffect(Operator operator, TableFunction function, boolean constant, Supplier<T> effect) {
        beforeEffect.accept(function);
        hasRunEffect = true;
        effects += constant ? 0 : 1;
        return constant ? stateOf(operator, effect) : effect.get();
    }

    /** Returns whether any function with an effect has been called. */
    public boolean hasRunEffect() {
        return hasRunEffect;
    }

    /** Returns the number of calls so far that would change the database again if their operator were run again. */
    public long effects() {
        return effects;
    }

    /** Returns the value of an expression that reads no row. */
    @Nullable
    Object constant(Expr constant, Frame frame) {
        Object value = states.get(constant);
        if (value == null && !states.containsKey(constant)) {
            value = constant.eval(null, frame);
            memory.rows.newSlot().set(Values.weightIfLarge(value));
            states.put(constant, value);
        }
        return value;
    }

    void close() {
        closers.forEach(Runnable::run);
        closers.clear();
        for (Memo memo : subQueries) {
            if (memo != null) {
                memo.close();
            }
        }
    }
}
