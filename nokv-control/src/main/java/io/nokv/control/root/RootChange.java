package io.nokv.control.root;

import io.nokv.control.root.RootEvent.Action;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The facts that one write of the root establishes or ends. Facts that the log already has produce no event. Not thread-safe. */
public final class RootChange {
    private record Subject(Fact.Kind kind, String name) {}

    private record Scope(Fact.Kind kind, Predicate<String> subjects) {}

    private final Map<Subject, Fact> present = new LinkedHashMap<>();
    private final List<Subject> absent = new ArrayList<>();
    private final List<Scope> replaced = new ArrayList<>();

    /** Creates or changes a subject. A fact of an older era than the recorded one is ignored. */
    public RootChange put(Fact fact) {
        present.put(new Subject(fact.kind(), fact.subject()), fact);
        return this;
    }

    public RootChange putAll(Collection<Fact> facts) {
        facts.forEach(this::put);
        return this;
    }

    /** Removes a subject, unless this change also puts it. */
    public RootChange remove(Fact.Kind kind, Object subject) {
        absent.add(new Subject(kind, subject.toString()));
        return this;
    }

    /** Removes the matching subjects of {@code kind} that this change does not put. */
    public RootChange removeOthers(Fact.Kind kind, Predicate<String> subjects) {
        replaced.add(new Scope(kind, subjects));
        return this;
    }

    public boolean isEmpty() {
        return present.isEmpty() && absent.isEmpty() && replaced.isEmpty();
    }

    /** Returns the events that lead from {@code state} to the state after this change. */
    List<RootEvent> events(RootState state, long nowMillis) {
        List<RootEvent> events = new ArrayList<>();
        for (Fact fact : present.values()) {
            Fact before = state.get(fact.kind(), fact.subject());
            if (before == null || (fact.era() >= before.era() && !fact.equals(before))) {
                events.add(new RootEvent(state.revision() + events.size() + 1, nowMillis,
                        before == null ? Action.CREATED : Action.CHANGED, fact));
            }
        }
        Map<Fact.Kind, Set<String>> removed = new EnumMap<>(Fact.Kind.class);
        absent.forEach(subject -> removed.computeIfAbsent(subject.kind, _ -> new TreeSet<>()).add(subject.name));
        replaced.forEach(scope -> state.subjects(scope.kind).stream().filter(scope.subjects)
                .forEach(removed.computeIfAbsent(scope.kind, _ -> new TreeSet<>())::add));
        removed.forEach((kind, subjects) -> {
            for (String subject : subjects) {
                Fact before = state.get(kind, subject);
                if (before != null && !present.containsKey(new Subject(kind, subject))) {
                    events.add(new RootEvent(state.revision() + events.size() + 1, nowMillis, Action.REMOVED, before));
                }
            }
        });
        return events;
    }
}
