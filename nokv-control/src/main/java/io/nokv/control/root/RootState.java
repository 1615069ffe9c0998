package io.nokv.control.root;

import io.nokv.base.error.NokvException;
import io.nokv.control.root.RootEvent.Action;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The reducer of the root log: the facts that hold at a revision, and the rules for the next event. Pure. Not thread-safe. */
public final class RootState {
    private final Map<Fact.Kind, Map<String, RootEvent>> facts = new EnumMap<>(Fact.Kind.class);
    private long revision;

    /** @param checkpoint the last event of each subject that exists at {@code revision} */
    public RootState(long revision, Collection<RootEvent> checkpoint) {
        this.revision = revision;
        checkpoint.forEach(event -> of(event.fact().kind()).put(event.fact().subject(), event));
    }

    private Map<String, RootEvent> of(Fact.Kind kind) {
        return facts.computeIfAbsent(kind, _ -> new TreeMap<>());
    }

    public long revision() {
        return revision;
    }

    /** The last event of each subject that exists, by revision. */
    public List<RootEvent> checkpoint() {
        return facts.values().stream().flatMap(ofKind -> ofKind.values().stream())
                .sorted(Comparator.comparingLong(RootEvent::revision)).toList();
    }

    /** Null when the subject does not exist. */
    public Fact get(Fact.Kind kind, String subject) {
        RootEvent last = of(kind).get(subject);
        return last == null ? null : last.fact();
    }

    /** INVALID_ARGUMENT, and no change, when the event cannot be the next one. */
    public void apply(RootEvent event) {
        Fact fact = event.fact();
        String problem = problem(event, get(fact.kind(), fact.subject()));
        if (problem != null) {
            throw NokvException.invalid(
                    "root event " + event.revision() + " of " + fact.kind() + " " + fact.subject() + " " + problem);
        }
        if (event.action() == Action.REMOVED) {
            of(fact.kind()).remove(fact.subject());
        } else {
            of(fact.kind()).put(fact.subject(), event);
        }
        revision++;
    }

    private String problem(RootEvent event, Fact before) {
        if (event.revision() != revision + 1) {
            return "does not follow revision " + revision;
        }
        if ((before == null) != (event.action() == Action.CREATED)) {
            return before == null ? "concerns a subject that does not exist" : "creates a subject that exists";
        }
        return before != null && event.fact().era() < before.era() ? "is older than era " + before.era() : null;
    }

    /** Returns the subjects of {@code kind} that exist. */
    Set<String> subjects(Fact.Kind kind) {
        return of(kind).keySet();
    }
}
