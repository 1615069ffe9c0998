package io.nokv.sql.regex;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A compiled regular expression: a Thompson automaton whose edges can be followed in both directions. Immutable after its construction. */
public final class Automaton {
    private static final int MAX_STATES = 100_000;

    /** A transition. Its condition is a symbol, an anchor, or null for none. */
    record Edge(State to, @Nullable Term condition, @Nullable Edge next) {}

    static final class State {
        final int id;
        @Nullable
        Edge forward;
        @Nullable
        Edge backward;

        State(int id) {
            this.id = id;
        }
    }

    /** The way in which a fragment divides its match among its parts. */
    enum Kind {
        PLAIN, GROUP, SEQUENCE, CHOICE, LOOP, OPTIONAL_COPIES
    }

    /** The states of a term. None of its own edges enters {@code entry} or leaves {@code exit}, so it can be run alone. */
    record Fragment(Kind kind, State entry, State exit, int traits, int group, List<Fragment> parts) {
        boolean prefersShorter() {
            return (traits & Term.SHORTER) != 0;
        }
    }

    final Fragment root;
    final int groups;
    /** Whether every match starts at the start of the text. */
    final boolean isAnchored;
    int states;

    /** Compiles a pattern that RE2 accepts with the same options. */
    public Automaton(String pattern, int options) {
        TermParser parser = new TermParser(pattern, options);
        Term term = parser.choice();
        groups = parser.groups();
        isAnchored = isAnchored(term);
        root = fragment(term, state());
    }

    public Matches matches(String text, Runnable tick) {
        return new Search(this, text, tick);
    }

    private static boolean isAnchored(Term term) {
        return switch (term) {
            case Term.Anchor anchor -> anchor == Term.Anchor.TEXT_START;
            case Term.Group group -> isAnchored(group.body());
            case Term.Sequence sequence -> !sequence.items().isEmpty() && isAnchored(sequence.items().getFirst());
            case Term.Choice choice -> choice.branches().stream().allMatch(Automaton::isAnchored);
            default -> false;
        };
    }

    private State state() {
        if (states == MAX_STATES) {
            throw SqlState.INVALID_REGULAR_EXPRESSION.failure("the regular expression is too complex")
                    .withHint("use smaller repetition counts");
        }
        return new State(states++);
    }

    private static void link(State from, State to, @Nullable Term condition) {
        from.forward = new Edge(to, condition, from.forward);
        to.backward = new Edge(from, condition, to.backward);
    }

    private State after(State from, @Nullable Term condition) {
        State to = state();
        link(from, to, condition);
        return to;
    }

    private Fragment fragment(Term term, State entry) {
        return fragment(term, entry, true);
    }

    private Fragment fragment(Term term, State entry, boolean mayCapture) {
        boolean captures = mayCapture && (term.traits() & Term.CAPTURES) != 0;
        List<Fragment> parts = new ArrayList<>();
        State exit = switch (term) {
            case Term.Symbol _,Term.Anchor _ -> after(entry, term);
            case Term.Group group -> add(parts, group.body(), entry, captures);
            case Term.Sequence sequence -> sequence(sequence, entry, parts, captures);
            case Term.Repeat repeat -> repeat(repeat, entry, parts, captures);
            case Term.Choice choice -> {
                State end = state();
                choice.branches().forEach(branch -> link(add(parts, branch, after(entry, null), captures), end, null));
                yield end;
            }
        };
        Kind kind = !captures ? Kind.PLAIN : switch (term) {
            case Term.Group _ -> Kind.GROUP;
            case Term.Choice _ -> Kind.CHOICE;
            case Term.Repeat repeat when repeat.min() == 0 ->
                repeat.max() == Term.UNBOUNDED ? Kind.LOOP : Kind.OPTIONAL_COPIES;
            default -> Kind.SEQUENCE;
        };
        return new Fragment(kind, entry, exit, term.traits(), term instanceof Term.Group group ? group.number() : 0,
                captures ? parts : List.of());
    }

    /** Appends a part, and returns its exit. */
    private State add(List<Fragment> parts, Term term, State entry, boolean captures) {
        parts.add(fragment(term, entry, captures));
        return parts.getLast().exit;
    }

    /** Builds a sequence. As in PostgreSQL, neighbors without groups and without opposite preferences form one part. */
    private State sequence(Term.Sequence sequence, State entry, List<Fragment> parts, boolean captures) {
        State exit = entry;
        boolean isOpen = false;
        for (Term item : sequence.items()) {
            Fragment part = fragment(item, exit, captures);
            exit = part.exit;
            int traits = Term.combine(isOpen ? parts.getLast().traits : 0, part.traits);
            boolean isSimple = (traits & (Term.MIXED | Term.CAPTURES)) == 0;
            if (isOpen && isSimple) {
                part = new Fragment(Kind.PLAIN, parts.removeLast().entry, exit, traits, 0, List.of());
            }
            parts.add(part);
            isOpen = isSimple;
        }
        return exit;
    }

    private State repeat(Term.Repeat repeat, State entry, List<Fragment> parts, boolean captures) {
        boolean loops = repeat.max() == Term.UNBOUNDED;
        if (captures && repeat.min() > 0) {
            // Only the last repetition captures.
            Term earlier = new Term.Repeat(repeat.body(), repeat.min() - 1, loops ? Term.UNBOUNDED : repeat.max() - 1,
                    repeat.traits());
            return add(parts, repeat.body(), add(parts, earlier, entry, false), true);
        }
        State exit = state();
        State last = entry;
        for (int copy = 0; copy < (loops ? Math.max(1, repeat.min()) : repeat.max()); copy++) {
            if (copy >= repeat.min()) {
                link(last, exit, null);
            }
            last = add(parts, repeat.body(), after(last, null), captures);
        }
        if (loops) {
            link(last, parts.getLast().entry, null);
        }
        link(last, exit, null);
        return exit;
    }
}
