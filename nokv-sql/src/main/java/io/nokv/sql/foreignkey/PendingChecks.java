package io.nokv.sql.foreignkey;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.scratch.RowLog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The deferred checks of one session's transaction, and the modes of SET CONSTRAINTS. Both roll back to savepoints. The keys spill to disk. */
public final class PendingChecks {
    /** The identity of a foreign key, which survives renames. */
    public record Id(long table, int constraint) {
        public static Id of(TableDefinition child, ForeignKey constraint) {
            return new Id(Link.stored(child).id(), constraint.id());
        }
    }

    /** @param rows the child's key space. A statement that replaces it has checked all rows, so the earlier keys are obsolete */
    private record Queue(Id id, long rows, ForeignKey.Rules rules, ParentCheck.Cause cause) {}

    /** The unchecked part of a queue's log. A rollback leaves a gap between two ranges. */
    private record Range(int from, int to, @Nullable Range earlier) {}

    private record Log(StoredTable child, RowLog keys) {}

    /**
     * The immutable state, which savepoints share.
     *
     * @param defersAll null until SET CONSTRAINTS ALL
     */
    private record State(Map<Queue, Range> unchecked, @Nullable Boolean defersAll, Map<Id, Boolean> defers) {
        static final State INITIAL = new State(Map.of(), null, Map.of());

        boolean defers(Id id, ForeignKey.Rules rules) {
            return rules.deferrable()
                    && defers.getOrDefault(id, Objects.requireNonNullElse(defersAll, rules.initiallyDeferred()));
        }
    }

    private final Map<Queue, Log> logs = new HashMap<>();
    private final NavigableMap<Integer, State> savepoints = new TreeMap<>();
    private State state = State.INITIAL;
    private boolean copying;

    /** Sets whether the running statement is a batch of COPY. A row may then refer to a row of a later batch. */
    public void setCopying(boolean isCopying) {
        copying = isCopying;
    }

    boolean defers(Link link) {
        return state.defers(Id.of(link.child, link.constraint), link.constraint.rules())
                || (copying && link.child.name().equals(link.parent.name()));
    }

    void add(LinkedTables tables, Link link, ParentCheck.Cause cause, RowLog keys) {
        StoredTable child = Link.stored(link.child).table();
        Queue queue = new Queue(Id.of(link.child, link.constraint), child.rowSpace(), link.constraint.rules(), cause);
        RowLog log = logs.computeIfAbsent(queue, _ -> new Log(child, tables.newLog())).keys;
        int from = log.size();
        RowLog.Reader reader = keys.reader(null);
        for (int i = 0; i < keys.size(); i++) {
            log.append(reader.get(i));
        }
        log.settle();
        Map<Queue, Range> unchecked = new LinkedHashMap<>(state.unchecked);
        unchecked.compute(queue,
                (_, last) -> last != null && last.to == from
                        ? new Range(last.from, log.size(), last.earlier)
                        : new Range(from, log.size(), last));
        state = new State(unchecked, state.defersAll, state.defers);
    }

    /** Sets the mode of some constraints, or with null of all. */
    public void setMode(@Nullable List<Id> constraints, boolean deferred) {
        if (constraints == null) {
            state = new State(state.unchecked, deferred, Map.of());
        } else {
            Map<Id, Boolean> defers = new HashMap<>(state.defers);
            constraints.forEach(id -> defers.put(id, deferred));
            state = new State(state.unchecked, state.defersAll, defers);
        }
    }

    public boolean isEmpty() {
        return state.unchecked.isEmpty();
    }

    /** Runs the checks of the constraints that are not deferred now, or all checks. After a failure, all remain pending. */
    public void check(LinkedTables tables, boolean all) {
        Map<Queue, Range> left = new LinkedHashMap<>();
        state.unchecked.forEach((queue, ranges) -> {
            if (all || !state.defers(queue.id, queue.rules)) {
                check(tables, queue, ranges);
            } else {
                left.put(queue, ranges);
            }
        });
        state = new State(left, state.defersAll, state.defers);
    }

    private void check(LinkedTables tables, Queue queue, Range ranges) {
        Log log = Objects.requireNonNull(logs.get(queue));
        TableDefinition child = tables.decoded(tables.storage.findAgain(log.child));
        ForeignKey constraint = child == null ? null : child.references().find(queue.id.constraint);
        if (child != null && constraint != null && Link.stored(child).storage() == queue.rows) {
            ParentCheck check = new ParentCheck(tables, tables.toParent(child, constraint), queue.cause);
            for (Range range = ranges; range != null; range = range.earlier) {
                check.addAll(log.keys, range.from, range.to);
            }
            check.finish();
        }
    }

    public void savepoint(int mark) {
        savepoints.put(mark, state);
    }

    public void rollbackTo(int mark) {
        state = Objects.requireNonNull(savepoints.get(mark));
        release(mark + 1);
    }

    /** Forgets a savepoint and all later ones. */
    public void release(int mark) {
        savepoints.tailMap(mark).clear();
    }

    /** Ends the transaction. */
    public void clear() {
        state = State.INITIAL;
        savepoints.clear();
        logs.values().forEach(log -> log.keys.close());
        logs.clear();
    }
}
