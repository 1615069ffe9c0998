package io.nokv.sql.regex;

import io.nokv.sql.regex.Automaton.Fragment;
import io.nokv.sql.regex.Automaton.State;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's choice among the possible matches. The earliest match wins, and the pattern's first preference makes it the longest or the shortest. Its text
 * is then divided from left to right. Invariant: each part gets the length that it prefers among those with which the remaining parts match the rest.
 *
 * <p>
 * For example, {@code (.*?)(\d+)(.*)} starts lazily, so its match in {@code ab12c} is {@code ab1}. The groups are {@code ab}, {@code 1} and an empty text.
 */
final class Search implements Matches {
    private final Automaton automaton;
    private final String text;
    private final Scan scan;
    /** The start and the end of each group. */
    private final int[] bounds;
    private boolean isDivided;
    private int next;

    Search(Automaton automaton, String text, Runnable tick) {
        this.automaton = automaton;
        this.text = text;
        scan = new Scan(automaton, text, tick);
        bounds = new int[2 * automaton.groups + 2];
    }

    @Override
    public boolean exists() {
        scan.begin(automaton.root.entry(), automaton.root.exit(), next, true);
        while (scan.arrival == Scan.NONE && scan.hasPaths() && scan.position < text.length()) {
            scan.move();
            scan.continuePaths(Integer.MAX_VALUE);
            if (!automaton.isAnchored) {
                scan.startPath();
            }
        }
        return scan.arrival != Scan.NONE;
    }

    @Override
    public boolean find() {
        if (next > text.length() || !exists()) {
            return false;
        }
        Arrays.fill(bounds, Scan.NONE);
        isDivided = false;
        capture(0, scan.arrival, scan.position);
        while (scan.hasPaths() && scan.position < text.length()) {
            scan.move();
            scan.continuePaths(automaton.root.prefersShorter() ? start() - 1 : start());
            if (scan.arrival != Scan.NONE) {
                capture(0, scan.arrival, scan.position);
            }
        }
        next = end();
        if (start() == end()) {
            next += next == text.length() ? 1 : Character.charCount(text.codePointAt(next));
        }
        return true;
    }

    @Override
    public int start() {
        return bounds[0];
    }

    @Override
    public int end() {
        return bounds[1];
    }

    @Override
    public int groupCount() {
        return automaton.groups;
    }

    @Override
    public @Nullable String group(int number) {
        if (number > 0 && !isDivided) {
            isDivided = true;
            divide(automaton.root, start(), end());
        }
        return bounds[2 * number] == Scan.NONE ? null : text.substring(bounds[2 * number], bounds[2 * number + 1]);
    }

    private void capture(int group, int from, int to) {
        bounds[2 * group] = from;
        bounds[2 * group + 1] = to;
    }

    /** Assigns the groups of a fragment that matches exactly a range. */
    private void divide(Fragment whole, int from, int to) {
        switch (whole.kind()) {
            case PLAIN -> {}
            case GROUP -> {
                capture(whole.group(), from, to);
                divide(whole.parts().getFirst(), from, to);
            }
            case CHOICE -> divide(
                    whole.parts().stream().filter(part -> matches(part, from, to)).findFirst().orElseThrow(), from, to);
            case SEQUENCE -> {
                int at = from;
                for (Fragment part : whole.parts()) {
                    int end = endOf(part, whole, at, to, 0);
                    divide(part, at, end);
                    at = end;
                }
            }
            case LOOP, OPTIONAL_COPIES -> {
                Fragment body = whole.parts().getFirst();
                if (from < to) {
                    divide(body,
                            whole.kind() == Automaton.Kind.LOOP
                                    ? lastIteration(body, from, to)
                                    : lastCopy(whole, from, to),
                            to);
                } else if (!body.prefersShorter() && matches(body, from, to)) {
                    divide(body, from, to);
                }
            }
        }
    }

    private boolean matches(Fragment part, int from, int to) {
        return arrivals(part.entry(), part.exit(), from, to, true).get(to - from);
    }

    /** Returns the preferred end of a part, after which the rest of {@code whole} matches. */
    private int endOf(Fragment part, Fragment whole, int from, int to, int minLength) {
        BitSet lengths = arrivals(part.entry(), part.exit(), from, to, true);
        if (lengths.cardinality() > 1) {
            lengths.and(arrivals(whole.exit(), part.exit(), from, to, false));
        }
        return from + (part.prefersShorter() ? lengths.nextSetBit(minLength) : lengths.length() - 1);
    }

    /** Returns the offsets in a range at which a path from one of its ends reaches a state. */
    private BitSet arrivals(State source, State target, int from, int to, boolean forward) {
        BitSet offsets = new BitSet();
        scan.begin(source, target, forward ? from : to, forward);
        offsets.set(scan.position - from, scan.arrival != Scan.NONE);
        while (scan.hasPaths() && (forward ? scan.position < to : scan.position > from)) {
            scan.move();
            scan.continuePaths(Integer.MAX_VALUE);
            offsets.set(scan.position - from, scan.arrival != Scan.NONE);
        }
        return offsets;
    }

    /** Returns the start of the last repetition of a bounded quantifier. */
    private int lastCopy(Fragment whole, int from, int to) {
        int at = from;
        for (Fragment copy : whole.parts()) {
            int end = endOf(copy, whole, at, to, 1);
            if (end == to) {
                break;
            }
            at = end;
        }
        return at;
    }

    /** Returns the start of the last repetition of a loop. One backward pass finds the preferred end for every possible start. */
    private int lastIteration(Fragment body, int from, int to) {
        int[] ends = new int[to - from];
        scan.begin(body.exit(), body.entry(), to, false);
        while (scan.position > from) {
            scan.move();
            scan.continuePaths(Integer.MAX_VALUE);
            ends[scan.position - from] = scan.arrival;
            if (scan.arrival != Scan.NONE && body.prefersShorter()) {
                scan.startPreferredPath();
            } else if (scan.arrival != Scan.NONE) {
                scan.startPath();
            }
        }
        int at = from;
        while (ends[at - from] != to) {
            at = ends[at - from];
        }
        return at;
    }
}
