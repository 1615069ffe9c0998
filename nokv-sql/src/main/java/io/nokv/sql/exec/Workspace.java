package io.nokv.sql.exec;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.sql.temp.TempSchema;
import io.nokv.sql.temp.TempSequence;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session that its statements read beside the namespace.
 *
 * @param lastValues the results of {@code currval} for the sequences of permanent tables, by counter
 */
public record Workspace(TemporarySpace scratch, TempSchema temporary, SessionRandom random,
        Map<Long, Long> lastValues) {
    /** The states of the session's generators: that of {@code random()}, and the sequences in the order of their names. */
    public record Position(SessionRandom.@Nullable State random, List<TempSequence.State> sequences) {}

    public Position position() {
        return new Position(random.state(), temporary.sequences().isEmpty()
                ? List.of()
                : temporary.sequences().values().stream().map(TempSequence::state).toList());
    }

    /** Notes that the values drawn since a position stay in use, so that {@link #restore} must not repeat them. */
    public void keepDrawnSince(Position earlier) {
        random.keepDrawnSince(earlier.random);
        forEachSequence(earlier, TempSequence::keepDrawnSince);
    }

    /** Rewinds the generators before an operator runs again, so that it draws the same values. */
    public void restore(Position earlier) {
        random.restore(earlier.random);
        forEachSequence(earlier, TempSequence::restore);
    }

    private void forEachSequence(Position position, BiConsumer<TempSequence, TempSequence.State> action) {
        Iterator<TempSequence.State> states = position.sequences.iterator();
        temporary.sequences().values().forEach(sequence -> action.accept(sequence, states.next()));
    }
}
