package io.nokv.server.isolation;

import io.nokv.server.isolation.History.Event;
import io.nokv.server.isolation.History.Fact;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A transaction of the model, with the rules of docs/reference/sql/changes.md and locking.md. */
final class Transaction {
    /** The documented outcome of a commit. The manual leaves a few races open, such as a name that was created and removed again. */
    enum Conflict {
        NONE, POSSIBLE, CERTAIN
    }

    enum Mode {
        SHARE, WRITE, EXCLUSIVE;

        boolean conflictsWith(Mode other) {
            return this != other || this == EXCLUSIVE;
        }
    }

    /** @param isCertain false for a lock that a waiting or restarted statement may have taken */
    record Lock(int node, Mode mode, boolean isCertain) {}

    final Set<Lock> locks = new HashSet<>();
    private final History history;
    private int version;
    private Tree snapshot;
    /** An empty value is a deletion. */
    private final Map<Integer, Optional<Node>> writes = new HashMap<>();
    private final Set<Fact> facts = new HashSet<>();
    /** The directories on the paths that the transaction has used. */
    private final Set<Integer> paths = new HashSet<>();
    /** The missing parents that the transaction has created, and has not changed since. */
    private final Set<Integer> implicit = new HashSet<>();
    /** Whether the transaction has advanced past a possible conflict. */
    private boolean isDoubtful;

    Transaction(History history) {
        this.history = history;
        this.version = history.version();
        this.snapshot = history.latest.copy();
    }

    Transaction copy() {
        return withChangesOf(this);
    }

    /** Returns a transaction at this one's version, with the changes and locks of an earlier copy. */
    Transaction withChangesOf(Transaction savepoint) {
        Transaction copy = new Transaction(history);
        copy.version = version;
        copy.snapshot = snapshot;
        copy.isDoubtful = isDoubtful;
        copy.writes.putAll(savepoint.writes);
        copy.facts.addAll(savepoint.facts);
        copy.paths.addAll(savepoint.paths);
        copy.locks.addAll(savepoint.locks);
        copy.implicit.addAll(savepoint.implicit);
        copy.paths.addAll(copy.mergeInto(snapshot));
        return copy;
    }

    Set<Fact> facts() {
        return facts;
    }

    void overlay(Tree tree) {
        writes.forEach((id, node) -> tree.nodes.compute(id, (_, _) -> node.orElse(null)));
    }

    Tree view() {
        Tree view = snapshot.copy();
        overlay(view);
        return view;
    }

    int newId() {
        return history.newId();
    }

    boolean hasWritten() {
        return !writes.isEmpty();
    }

    void write(Node node) {
        implicit.remove(node.id());
        writes.put(node.id(), Optional.of(node));
        facts.add(new Fact(Event.WRITTEN, node.id()));
    }

    /** Writes a node under a new name. */
    void place(Node node) {
        write(node);
        facts.add(new Fact(Event.NAME_CREATED, node.place()));
        facts.add(new Fact(Event.ENTRY_CREATED, node.parent()));
    }

    void placeParent(Node directory) {
        place(directory);
        implicit.add(directory.id());
    }

    /** Merges the missing parents into the directories that {@code committed} has in their places, and returns those. */
    Set<Integer> mergeInto(Tree committed) {
        Set<Integer> targets = new HashSet<>();
        for (int id : implicit.stream().sorted().toList()) {
            Node own = writes.get(id).orElseThrow();
            otherAt(committed, own.place()).filter(Node::isDirectory).ifPresent(target -> {
                merge(own, target.id());
                targets.add(target.id());
            });
        }
        return targets;
    }

    /** Returns the committed node in a place, unless this transaction has written it. */
    private Optional<Node> otherAt(Tree committed, Node.Place place) {
        return committed.find(place).filter(node -> !writes.containsKey(node.id()));
    }

    private void merge(Node own, int target) {
        implicit.remove(own.id());
        writes.remove(own.id());
        paths.remove(own.id());
        writes.replaceAll((_, written) -> written
                .map(node -> node.parent() == own.id() ? node.at(new Node.Place(target, node.name())) : node));
        facts.remove(new Fact(Event.NAME_CREATED, own.place()));
        for (Fact fact : List.copyOf(facts)) {
            if (fact.subject() instanceof Node.Place place && place.parent() == own.id()) {
                facts.remove(fact);
                facts.add(new Fact(fact.event(), new Node.Place(target, place.name())));
            }
        }
        facts.add(new Fact(Event.ENTRY_CREATED, target));
    }

    void delete(Node node) {
        implicit.remove(node.id());
        writes.put(node.id(), Optional.empty());
        facts.add(new Fact(Event.WRITTEN, node.id()));
    }

    void changePath(Node node) {
        if (node.isDirectory()) {
            facts.add(new Fact(Event.PATH_CHANGED, node.id()));
        }
    }

    void usePath(int directory) {
        paths.addAll(view().ancestry(directory));
    }

    /** Returns whether another transaction has changed a row that this one has not written. */
    boolean isOutdated(Node row) {
        return !writes.containsKey(row.id()) && happened(Event.WRITTEN, row.id());
    }

    /** Like {@link #isOutdated}, for the directories above a row. A conflict on one that this transaction has written may wait for the commit. */
    boolean hasOutdatedPath(Node row) {
        return view().ancestry(row.parent()).stream()
                .anyMatch(id -> !writes.containsKey(id) && happened(Event.PATH_CHANGED, id));
    }

    private boolean happened(Event event, Object subject) {
        return history.happenedAfter(version, event, subject);
    }

    private boolean wasRemoved(int id) {
        return snapshot.nodes.containsKey(id) && !history.latest.nodes.containsKey(id);
    }

    /** Returns whether the transaction conflicts with the commits since its version. */
    Conflict conflict() {
        Transaction merged = copy();
        Set<Integer> targets = merged.mergeInto(history.latest);
        Conflict conflict = merged.conflictOfMerged();
        for (Fact fact : merged.facts) {
            if (fact.subject() instanceof Node.Place name && targets.contains(name.parent())
                    && merged.otherAt(history.latest, name).isPresent()) {
                if (merged.writes.values().stream().flatMap(Optional::stream).anyMatch(n -> n.place().equals(name))) {
                    return Conflict.CERTAIN;
                }
                conflict = conflict == Conflict.NONE ? Conflict.POSSIBLE : conflict;
            }
        }
        return conflict;
    }

    private Conflict conflictOfMerged() {
        List<Node.Place> names = facts.stream().filter(fact -> fact.event() == Event.NAME_CREATED)
                .map(fact -> (Node.Place) fact.subject()).toList();
        Tree view = view();
        boolean isCertain = paths.stream().anyMatch(id -> happened(Event.PATH_CHANGED, id))
                || writes.keySet().stream().anyMatch(id -> happened(Event.WRITTEN, id)
                        || (writes.get(id).isEmpty() && happened(Event.ENTRY_CREATED, id)))
                || names.stream().anyMatch(name -> view.find(name).isPresent() && (wasRemoved(name.parent())
                        || (happened(Event.NAME_CREATED, name) && history.latest.find(name).isPresent())));
        if (isCertain) {
            return Conflict.CERTAIN;
        }
        // Allowed: possible-conflict
        return isDoubtful || paths.stream().anyMatch(this::wasRemoved)
                || names.stream().anyMatch(name -> wasRemoved(name.parent()) || happened(Event.NAME_CREATED, name))
                || locks.stream().anyMatch(lock -> !lock.isCertain) ? Conflict.POSSIBLE : Conflict.NONE;
    }

    /** Moves to the latest version, unless the conflict that it returns is certain. */
    Conflict advance() {
        Conflict conflict = conflict();
        if (conflict != Conflict.CERTAIN) {
            isDoubtful = conflict == Conflict.POSSIBLE;
            version = history.version();
            snapshot = history.latest.copy();
            paths.addAll(mergeInto(snapshot));
        }
        return conflict;
    }
}
