package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that tie the removal of an entry to the copy of its attributes, which {@link KeptLabels} makes in an earlier transaction. With them, the
 * removal fails if a user has set an attribute in between. Thread-safe.
 */
final class RemovalGuard {
    private static final int BATCH = 1_000;

    /** The files whose replacement is planned, by their names. */
    private final Map<EntryKey, Entry> replaced = new ConcurrentHashMap<>();

    static boolean isNeeded(WriteContext context) {
        return context.scan().isRecorded() && context.scan().keepsAttributes() && !context.options().dryRun();
    }

    /** Returns the condition for each inode that still exists. An entry that has changed since it was listed is copied again. */
    static Map<Long, Condition> conditions(WriteContext context, Collection<Entry> entries) {
        Map<Long, Condition> conditions = new HashMap<>();
        for (List<Entry> some : entries.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
            List<Attributes> current = context.namespace().batchGetAttr(context.mount(),
                    some.stream().map(Entry::inode).toList(), 0);
            for (int i = 0; i < some.size(); i++) {
                Attributes now = current.get(i);
                if (now != null) {
                    if (now.version() != some.get(i).attributes().version()) {
                        context.scan().kept().remove("", some.get(i));
                    }
                    conditions.put(now.inode(), Condition.version(now.version()).of(EntryPath.ofInode(now.inode())));
                }
            }
        }
        return conditions;
    }

    /** Notes that a later step replaces a file. One with further names keeps its attributes there. */
    void expectReplacement(WriteContext context, Entry stored) {
        if (isNeeded(context) && !stored.attributes().isDirectory() && stored.attributes().linkCount() == 1) {
            replaced.put(new EntryKey(stored.parent(), stored.name()), stored);
        }
    }

    /** Returns the steps with a condition on each expected replacement. */
    List<? extends Operation> guard(WriteContext context, List<? extends Operation> steps) {
        Map<Integer, Entry> found = new HashMap<>();
        for (int i = 0; i < steps.size() && !replaced.isEmpty(); i++) {
            EntryKey name = removedName(steps.get(i));
            Entry stored = name == null ? null : replaced.remove(name);
            if (stored != null) {
                found.put(i, stored);
            }
        }
        if (found.isEmpty()) {
            return steps;
        }
        Map<Long, Condition> conditions = conditions(context, found.values());
        List<Operation> guarded = new ArrayList<>(steps);
        found.forEach((step, stored) -> {
            Condition condition = conditions.get(stored.inode());
            if (condition != null) {
                guarded.set(step, Change.of((Mutation) steps.get(step)).when(condition));
            }
        });
        return guarded;
    }

    private static @Nullable EntryKey removedName(Operation step) {
        return switch (step) {
            case Mutation.Unlink unlink -> new EntryKey(unlink.parent(), unlink.name());
            case Mutation.Rename rename -> new EntryKey(rename.toParent(), rename.toName());
            default -> null;
        };
    }
}
