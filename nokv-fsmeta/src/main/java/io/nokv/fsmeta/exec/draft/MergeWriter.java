package io.nokv.fsmeta.exec.draft;

import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.Difference.Change;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.merge.MergePlan;
import io.nokv.fsmeta.merge.Pair;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the edits of a {@link MergePlan}. It reads the target as it was before the transaction, and works from parents to their entries. So every
 * directory that receives an entry already has its final path, and no directory can move below itself.
 *
 * <p>A file is changed in place only if its content stays and it has one name. Any other file is replaced, and moves to the trash. Not thread-safe.
 */
final class MergeWriter {
    private static final int ENTRY_BYTES = 320;
    private static final Set<Change> OF_CONTENT = EnumSet.of(Change.CONTENT, Change.SIZE);

    /** An edit of a plan, with the inode of the target's directory. */
    record Edit(long parent, Pair<TreeNode> pair, boolean isDeep) {
        /** @param topParent the directory that contains the target */
        static List<Edit> of(MergePlan<TreeNode> plan, long topParent) {
            return plan.edits.stream().map(edit -> new Edit(edit.parent() == null ? topParent : edit.parent().inode(),
                    edit.pair(), edit.isDeep())).toList();
        }
    }

    /** An entry of the target that the source has renamed. */
    private static final class Move {
        final TreeNode node;
        /** Its present name, or null once it has the new one. */
        @Nullable
        EntryKey at;

        Move(TreeNode node) {
            this.node = node;
            this.at = node.key();
        }
    }

    private record Level(EntryPairs entries, long directory, Deque<Pair<TreeNode>> page) {}

    private final EntryWriter writer;
    private final Pair<TreeNode> tops;
    private final ChangedEntries differing;
    private final LongConsumer memory;
    /** The paths of the deep edits. It is filled when first needed. */
    private final Set<ByteBuffer> editedPaths = new HashSet<>();
    private final List<Edit> edits;
    private final LinkCache<Boolean> isOnlyInTarget;
    private final Map<EntryKey, Move> movesByDestination = new HashMap<>();
    private final Map<EntryKey, Move> movesByOldName = new HashMap<>();
    /** The inodes of the target that stand for hard-linked inodes of the source. */
    private final Map<Long, Long> linked = new HashMap<>();
    /** The removals that wait until the renamed entries have left their directories. */
    private final List<EntryKey> removals = new ArrayList<>();
    private final Deque<Level> levels = new ArrayDeque<>();

    /**
     * @param tops the target as {@code before}, and the source as {@code after}
     * @param differing between the target and the source
     */
    MergeWriter(EntryWriter writer, Pair<TreeNode> tops, List<Edit> edits, ChangedEntries differing,
            LongConsumer memory) {
        this.writer = writer;
        this.tops = tops;
        this.edits = edits;
        this.differing = differing;
        this.memory = memory;
        this.isOnlyInTarget = new LinkCache<>(memory);
    }

    /** @param renames from the base to the source */
    void run(List<ChangedEntries.Rename> renames) {
        renames.forEach(this::addMove);
        for (int from = 0; from < edits.size(); from += Limits.BATCH) {
            List<Edit> batch = edits.subList(from, Math.min(edits.size(), from + Limits.BATCH));
            prefetch(batch);
            batch.forEach(this::apply);
        }
        Invariant.check(movesByDestination.isEmpty(), "a merge has not reached the new name of a renamed entry");
        removals.forEach(at -> writer.remove(at, false));
    }

    private void prefetch(List<Edit> batch) {
        TreeNode.prefetch(batch.stream().map(edit -> edit.pair().after()));
        writer.prefetch(batch.stream().map(edit -> new EntryKey(edit.parent(), edit.pair().name())).toList(),
                batch.stream().map(edit -> edit.pair().after()).filter(Objects::nonNull));
    }

    /** Keeps the inode of a renamed entry, if the edits include both of its paths. */
    private void addMove(ChangedEntries.Rename rename) {
        memory.accept(0);
        if (isEdited(rename.from().path()) && isEdited(rename.to().path())) {
            TreeNode target = Objects.requireNonNull(tops.before()).resolve(rename.from().path());
            TreeNode source = Objects.requireNonNull(tops.after()).resolve(rename.to().path());
            if (target != null && source != null && canBecome(target, source)) {
                memory.accept(2 * ENTRY_BYTES);
                Move move = new Move(target);
                movesByDestination.put(source.key(), move);
                movesByOldName.put(target.key(), move);
            }
        }
    }

    /** Returns whether a path is at or below a deep edit. */
    private boolean isEdited(byte[] path) {
        if (editedPaths.isEmpty()) {
            edits.stream().filter(Edit::isDeep).map(edit -> edit.pair().path().bytes()).forEach(edited -> {
                memory.accept(ENTRY_BYTES + edited.length);
                editedPaths.add(ByteBuffer.wrap(edited));
            });
        }
        return IntStream.rangeClosed(0, path.length).filter(end -> end == 0 || end == path.length || path[end] == '/')
                .anyMatch(end -> editedPaths.contains(ByteBuffer.wrap(path, 0, end)));
    }

    private static boolean canBecome(TreeNode target, TreeNode source) {
        if (!target.hasTypeOf(source) || TreeNode.isDirectory(target)) {
            return target.hasTypeOf(source);
        }
        Set<Change> changes = target.changesTo(source);
        return changes.isEmpty() || (target.attributes().linkCount() == 1 && Collections.disjoint(changes, OF_CONTENT));
    }

    private void apply(Edit edit) {
        if (!edit.isDeep()) {
            writer.update(Objects.requireNonNull(edit.pair().before()), Objects.requireNonNull(edit.pair().after()));
            return;
        }
        write(edit.parent(), edit.pair());
        while (!levels.isEmpty()) {
            Level level = levels.element();
            if (level.page.isEmpty()) {
                memory.accept(0);
                List<Pair<TreeNode>> page = level.entries.nextPage();
                if (page.isEmpty()) {
                    levels.pop();
                    continue;
                }
                level.page.addAll(page);
                prefetch(page.stream().filter(pair -> pair.before() == null || pair.after() == null)
                        .map(pair -> new Edit(level.directory, pair, true)).toList());
            }
            write(level.directory, level.page.remove());
        }
    }

    /** Makes one name like the source, and schedules the entries of a directory. */
    private void write(long parent, Pair<TreeNode> pair) {
        EntryKey at = new EntryKey(parent, pair.name());
        TreeNode source = pair.after();
        TreeNode target = pair.before();
        if (source == null) {
            remove(at, target);
            return;
        }
        Move incoming = movesByDestination.remove(source.key());
        Move outgoing = target == null ? null : movesByOldName.get(target.key());
        if (outgoing != null) {
            if (outgoing != incoming && outgoing.at != null) {
                outgoing.at = writer.putAside(at, outgoing.node.inode());
            }
            target = null;
        }
        if (target != null && (incoming != null || !canBecome(target, source) || mustLink(target, source))) {
            if (TreeNode.isDirectory(target) && (incoming != null || !movesByDestination.isEmpty())
                    && !writer.keepsRemovedEntries()) {
                memory.accept(ENTRY_BYTES);
                removals.add(writer.putAside(at, target.inode()));
            } else {
                writer.remove(at, true);
            }
            target = null;
        }
        if (incoming != null) {
            if (!at.equals(incoming.at)) {
                writer.rename(Objects.requireNonNull(incoming.at), at);
            }
            incoming.at = null;
            target = incoming.node;
        }
        if (target != null && !TreeNode.areEqual(target, source)) {
            writer.update(target, source);
        }
        if (TreeNode.isDirectory(source)) {
            long directory = target == null ? writer.create(at, source) : target.inode();
            levels.push(new Level(new EntryPairs(new Pair<>(pair.path(), pair.name(), target, source), differing),
                    directory, new ArrayDeque<>()));
        } else if (target == null) {
            createFile(at, source);
        } else if (source.attributes().linkCount() > 1 && hasNoOutsideName(target)) {
            remember(source, target.inode());
        }
    }

    private void remove(EntryKey at, @Nullable TreeNode target) {
        if (target == null || movesByOldName.containsKey(at)) {
            return;
        }
        if (TreeNode.isDirectory(target) && !movesByDestination.isEmpty()) {
            memory.accept(ENTRY_BYTES);
            removals.add(at);
        } else {
            writer.remove(at, false);
        }
    }

    /** Returns whether a file that has to change anyway should become a further name of an inode that was written already. */
    private boolean mustLink(TreeNode target, TreeNode source) {
        return linked.containsKey(source.inode()) && !TreeNode.areEqual(target, source);
    }

    private void createFile(EntryKey at, TreeNode source) {
        if (source.attributes().linkCount() == 1) {
            writer.create(at, source);
            return;
        }
        Long known = linked.get(source.inode());
        long inode = known != null ? known : keptLink(source);
        if (inode == 0) {
            inode = writer.create(at, source);
        } else {
            writer.link(inode, at);
        }
        remember(source, inode);
    }

    private void remember(TreeNode source, long inode) {
        if (linked.putIfAbsent(source.inode(), inode) == null) {
            memory.accept(ENTRY_BYTES);
        }
    }

    /** Returns an equal file that the target keeps at another path of a hard-linked source, or 0. */
    private long keptLink(TreeNode source) {
        TreeNode target = tops.before();
        if (target == null || !TreeNode.isDirectory(target)) {
            return 0;
        }
        for (Place place : placesOf(source, tops.after())) {
            // A rename can carry an edited path to a place where its file is changed.
            boolean stays = movesByOldName.isEmpty() || !isEdited(place.path());
            TreeNode other = stays ? target.resolve(place.path()) : null;
            if (other != null && TreeNode.areEqual(other, source) && hasNoOutsideName(other)) {
                return other.inode();
            }
        }
        return 0;
    }

    private boolean hasNoOutsideName(TreeNode file) {
        return file.attributes().linkCount() == 1
                || isOnlyInTarget.get(file,
                        () -> placesOf(file, tops.before()).size() == file.attributes().linkCount());
    }

    private static List<Place> placesOf(TreeNode file, @Nullable TreeNode top) {
        return top == null || !TreeNode.isDirectory(top)
                ? List.of()
                : new TreeSide(top.reader().reads(), top.inode()).state(file.inode()).places();
    }
}
