package io.nokv.sql.mount;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The solver that binds the references of a statement to mounts, applying the strongest facts first. */
final class FactSolver {
    /** Facts from comparisons that do not filter the result. They bind only references that are still unbound. */
    private final List<Placed> weak = new ArrayList<>();
    private final List<Placed> facts = new ArrayList<>();
    private final List<HalfNamed> halfNamed = new ArrayList<>();

    private record Placed(Fact fact, int place) {}

    void add(Fact fact, int place) {
        facts.add(new Placed(fact, place));
    }

    void addWeak(Fact fact, int place) {
        weak.add(new Placed(fact, place));
    }

    void add(HalfNamed or) {
        halfNamed.add(or);
    }

    List<HalfNamed> usedHalfNamed() {
        return halfNamed.stream().filter(HalfNamed::isUsed).toList();
    }

    /** Binds the references. {@code changed} is that of the table which an UPDATE or DELETE changes. */
    void solve(@Nullable Reference changed) {
        // A table that conditions name must not pass on a mount that only its inode numbers suggest.
        settle(fact -> fact instanceof Fact.Named
                || (fact instanceof Fact.Follows follows && follows.names() && follows.from().named));
        settle();
        for (Placed placed : facts) {
            if (placed.fact instanceof Fact.OfPath(var table, var mount) && table.named && table.tell(mount)) {
                table.bound = mount;
            }
        }
        settle();
        for (HalfNamed or : halfNamed) {
            if (!or.reference().isBound()) {
                or.reference().named = true;
                or.use();
                settle();
            }
        }
        while (bindWeakly() || widen(changed) || bindByParameter()) {
            settle();
        }
    }

    /** Returns whether a table is unbound although a condition above its LIMIT or window names mounts. */
    boolean isNamedTooLate() {
        return Stream.concat(facts.stream(), weak.stream()).anyMatch(each -> each.fact instanceof Fact.NamedLate late
                && !late.target().isBound() && (late.other() == null || late.other().named));
    }

    private boolean bindWeakly() {
        boolean changed = false;
        for (Placed placed : weak) {
            changed |= !placed.fact.target().isBound() && apply(placed.fact, placed.place);
        }
        return changed;
    }

    /**
     * Binds the outermost unbound table that is compared with a path in a parameter to the mount of that path. A path that
     * is known to have a mount prefix comes first.
     */
    private boolean bindByParameter() {
        Placed first = Stream.concat(facts.stream(), weak.stream())
                .filter(each -> each.fact instanceof Fact.OfParameter && !each.fact.target().isBound())
                .min(Comparator.comparingInt((Placed each) -> each.fact.target().level)
                        .thenComparing(each -> !Paths.hasMountSeparator(((Fact.OfParameter) each.fact).mount())))
                .orElse(null);
        return first != null && first.fact instanceof Fact.OfParameter(var table, var mount)
                && apply(new Fact.Known(table, mount, false), first.place);
    }

    /**
     * Lets an unbound table read every mount if it is compared with the inode numbers of several mounts. The table that
     * the statement changes is never widened in this way.
     */
    private boolean widen(@Nullable Reference changedTable) {
        boolean changed = false;
        for (Placed placed : Stream.concat(facts.stream(), weak.stream()).toList()) {
            Fact fact = placed.fact;
            if (fact instanceof Fact.Follows follows && follows.widens() && follows.from().named
                    && (follows.after() == 0 || follows.from().since > follows.after())
                    && !fact.target().isBound() && !fact.target().equals(changedTable)) {
                changed |= apply(new Fact.Named(fact.target()), placed.place);
            }
        }
        return changed;
    }

    private void settle() {
        settle(_ -> true);
    }

    private void settle(Predicate<Fact> applies) {
        boolean changed = true;
        while (changed) {
            changed = false;
            for (Placed placed : facts) {
                changed |= applies.test(placed.fact) && apply(placed.fact, placed.place);
            }
        }
    }

    /** Returns whether the fact changed its target. */
    private static boolean apply(Fact fact, int place) {
        Reference target = fact.target();
        boolean named = target.named;
        boolean known = target.mount != null;
        int since = target.since;
        boolean told = false;
        switch (fact) {
            case Fact.Named _ -> {
                target.named = true;
                target.since = Math.max(since, place);
            }
            case Fact.Known(_, var mount, boolean names) -> {
                told = names && target.tell(mount);
                target.mount = known ? target.mount : mount;
                target.since = Math.max(since, place);
            }
            case Fact.OfPath _,Fact.OfParameter _,Fact.NamedLate _ -> {
                return false;
            }
            case Fact.Follows(var from, _, int after, boolean names, boolean exact, _) -> {
                if (!from.isBound() || (after > 0 && from.since <= after)) {
                    return false;
                }
                target.named |= names && from.named;
                told = exact && target.tell(from.isRegistry && !from.named ? from.mount : from.told());
                if (!known && (exact || !names || !from.named)) {
                    target.mount = from.named ? from.told() : from.mount;
                }
                if (target.isBound()) {
                    target.since = Math.max(since, Math.max(from.since, place));
                }
            }
        }
        return told || named != target.named || known != (target.mount != null) || since != target.since;
    }
}
