package io.nokv.sql.regex;

import io.nokv.sql.regex.Automaton.Edge;
import io.nokv.sql.regex.Automaton.State;
import java.util.Arrays;

/**
 * A pass of an automaton over a text, in either direction. Used by one thread.
 *
 * <p>
 * Invariant: each state is active at most once, and has the origin of the first path that has reached it. Paths keep their order from step to step. One step
 * thus visits each state once, however many paths there are.
 */
final class Scan {
    static final int NONE = -1;
    /** The visited states that cost about as much as a row. */
    static final int STATES_PER_TICK = 1_024;
    private static final int INITIAL_PATHS = 16;

    private final String text;
    private final Runnable tick;
    private int statesSinceTick;
    /** The last step in which each state was active. */
    private final int[] visited;
    private State[] active;
    private State[] previous;
    private int[] origins;
    private int[] previousOrigins;
    private int count;
    private int previousCount;
    private int step;
    private int symbol;
    private boolean isForward;
    private State source;
    private State target;
    int position;
    /** The origin of the path that has reached the target at this position, or {@link #NONE}. */
    int arrival;

    Scan(Automaton automaton, String text, Runnable tick) {
        this.tick = tick;
        this.text = text;
        visited = new int[automaton.states];
        active = new State[INITIAL_PATHS];
        previous = new State[INITIAL_PATHS];
        origins = new int[INITIAL_PATHS];
        previousOrigins = new int[INITIAL_PATHS];
        source = automaton.root.entry();
        target = automaton.root.exit();
    }

    /** Starts a pass with one path. */
    void begin(State from, State to, int at, boolean forward) {
        source = from;
        target = to;
        position = at;
        isForward = forward;
        clear();
        startPath();
    }

    private void clear() {
        for (statesSinceTick += count + 1; statesSinceTick >= STATES_PER_TICK; statesSinceTick -= STATES_PER_TICK) {
            tick.run();
        }
        count = 0;
        arrival = NONE;
        if (++step == Integer.MAX_VALUE) {
            Arrays.fill(visited, 0);
            step = 1;
        }
    }

    boolean hasPaths() {
        return count > 0;
    }

    /** Starts another path at this position. */
    void startPath() {
        reach(source, position);
    }

    /** Moves over one character. No path is active until {@link #continuePaths} or {@link #startPath} is called. */
    void move() {
        symbol = isForward ? text.codePointAt(position) : text.codePointBefore(position);
        position += isForward ? Character.charCount(symbol) : -Character.charCount(symbol);
        State[] states = previous;
        previous = active;
        active = states;
        int[] numbers = previousOrigins;
        previousOrigins = origins;
        origins = numbers;
        previousCount = count;
        clear();
    }

    /** Continues the paths that accept the last character, unless their origin is beyond {@code maxOrigin}. */
    void continuePaths(int maxOrigin) {
        for (int i = 0; i < previousCount; i++) {
            for (Edge edge = isForward ? previous[i].forward : previous[i].backward; edge != null; edge = edge.next()) {
                if (previousOrigins[i] <= maxOrigin && edge.condition() instanceof Term.Symbol wanted
                        && wanted.accepts().test(symbol)) {
                    reach(edge.to(), previousOrigins[i]);
                }
            }
        }
    }

    /** Repeats the last step with a new path that precedes all others. */
    void startPreferredPath() {
        clear();
        startPath();
        continuePaths(Integer.MAX_VALUE);
    }

    private void reach(State state, int origin) {
        int next = count;
        activate(state, origin);
        for (; next < count; next++) {
            for (Edge edge = isForward ? active[next].forward : active[next].backward; edge != null; edge = edge
                    .next()) {
                if (edge.condition() == null
                        || (edge.condition() instanceof Term.Anchor anchor && anchor.holds(text, position))) {
                    activate(edge.to(), origin);
                }
            }
        }
    }

    private void activate(State state, int origin) {
        // A backward path that skips the target of an optional part must not return to it through an enclosing loop.
        if (visited[state.id] == step || (!isForward && state.id < target.id && state.id != source.id)) {
            return;
        }
        visited[state.id] = step;
        if (state.id == target.id) {
            arrival = origin;
        } else {
            if (count == active.length) {
                active = Arrays.copyOf(active, 2 * count);
                origins = Arrays.copyOf(origins, 2 * count);
            }
            active[count] = state;
            origins[count++] = origin;
        }
    }
}
