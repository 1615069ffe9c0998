package io.nokv.sql.temp;

import io.nokv.sql.catalog.Sequence;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/** A temporary sequence. Its existence is transactional, but as in PostgreSQL its value is not. Thread-safe. */
public final class TempSequence implements Sequence {
    /**
     * A state of the sequence.
     *
     * @param isCalled whether {@code value} has been handed out
     * @param current the result of {@code currval}; null before the first call of {@code nextval}
     * @param epoch the number of times that drawn values were kept
     */
    public record State(long value, boolean isCalled, @Nullable Long current, long epoch) {}

    private final SequenceDefinition definition;
    private State state;

    public TempSequence(SequenceDefinition definition) {
        this.definition = definition;
        this.state = new State(definition.first(), false, null, 0);
    }

    /** Returns a sequence that continues this one under another definition, such as that of a renamed table. */
    public synchronized TempSequence as(SequenceDefinition other) {
        if (other.equals(definition)) {
            return this;
        }
        TempSequence moved = new TempSequence(other);
        moved.state = state;
        return moved;
    }

    public SequenceDefinition definition() {
        return definition;
    }

    @Override
    public synchronized long next() {
        long value = state.isCalled ? after(state.value) : state.value;
        state = new State(value, true, value, state.epoch);
        return value;
    }

    private long after(long value) {
        boolean ascends = definition.increment() > 0;
        long next = value + definition.increment();
        if (ascends ? next > value && next <= definition.max() : next < value && next >= definition.min()) {
            return next;
        }
        if (!definition.cycles()) {
            throw definition.exhausted();
        }
        return ascends ? definition.min() : definition.max();
    }

    @Override
    public synchronized long current() {
        if (state.current == null) {
            throw SqlState.WRONG_OBJECT_STATE.failure("currval of sequence \"" + definition.name()
                    + "\" is not yet defined in this session; call nextval first");
        }
        return state.current;
    }

    @Override
    public synchronized void set(long value, boolean isCalled) {
        if (value < definition.min() || value > definition.max()) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("setval: value " + value + " is out of bounds for sequence \""
                    + definition.name() + "\" (" + definition.min() + ".." + definition.max() + ")");
        }
        state = new State(value, isCalled, isCalled ? Long.valueOf(value) : state.current, state.epoch);
    }

    public synchronized void discardCurrent() {
        state = new State(state.value, state.isCalled, null, state.epoch);
    }

    public synchronized State state() {
        return state;
    }

    /** Notes that the values drawn since a state stay in use, so that {@link #restore} must not repeat them. */
    public synchronized void keepDrawnSince(State earlier) {
        if (!state.equals(earlier)) {
            state = new State(state.value, state.isCalled, state.current, state.epoch + 1);
        }
    }

    /** Returns to a state, unless values that were drawn since then stay in use. */
    public synchronized void restore(State earlier) {
        if (state.epoch == earlier.epoch) {
            state = earlier;
        }
    }
}
