package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The permissions of the directories that a push creates. One that takes the path or the files of a stored directory may be that directory under a new
 * name. Nothing proves that, so it gets none of the old one's rights, but it is private if the old one kept anybody out.
 */
final class SuccessorModes {
    private static final int OPEN_TO_ALL = 0055;
    private static final int MAX_NAMESAKES = 16;

    private final PushPlan plan;
    private final Transfers.Listener listener;
    private final Set<String> directoriesOfSkipped;
    /** The dropped directories that each new one may continue. */
    private final Map<String, Set<String>> candidates = new HashMap<>();

    SuccessorModes(PushPlan plan, Transfers.Listener listener) {
        this.plan = plan;
        this.listener = listener;
        this.directoriesOfSkipped = plan.stored.directoriesOfSkipped();
        Map<String, Set<String>> directoriesByName = new HashMap<>();
        for (String old : plan.affected) {
            if (plan.isDropped(old) && hasLeftFolder(RelativePaths.parent(old))) {
                directoriesByName.computeIfAbsent(RelativePaths.name(old), _ -> new TreeSet<>())
                        .add(RelativePaths.parent(old));
            }
        }
        for (String path : plan.affected) {
            String directory = RelativePaths.parent(path);
            if (plan.predecessor(directory) == null && plan.folder.items.containsKey(path)) {
                String old = plan.predecessor(path);
                if (old != null) {
                    add(directory, RelativePaths.parent(old));
                } else if (!candidates.containsKey(directory)) {
                    // A name that many dropped directories have, such as part-0, links none of them.
                    Set<String> same = directoriesByName.getOrDefault(RelativePaths.name(path), Set.of());
                    same.stream().limit(same.size() <= MAX_NAMESAKES ? MAX_NAMESAKES : 0)
                            .forEach(one -> add(directory, one));
                }
            }
        }
    }

    /** Returns whether a stored directory is dropped, or stays only for its skipped entries and so has no local identity. */
    private boolean hasLeftFolder(String old) {
        return plan.isDropped(old) || (directoriesOfSkipped.contains(old) && plan.folder.item(old).identity() == 0);
    }

    private void add(String directory, String old) {
        RelativePaths.withAncestors(old).stream().takeWhile(this::hasLeftFolder)
                .forEach(dropped -> candidates.computeIfAbsent(directory, _ -> new TreeSet<>()).add(dropped));
    }

    /** Returns the edit that creates a directory of the folder. */
    PatchEdit create(String path) {
        Set<String> old = new TreeSet<>(candidates.getOrDefault(path, Set.of()));
        if (Item.isDirectory(plan.stored.items.get(path))) {
            old.add(path);
        }
        int mode = plan.folder.item(path).mode();
        Integer owner = null;
        for (String other : old) {
            Stat stat = plan.stored.stat(other, Stat.Part.XATTRS);
            Attributes was = stat.entry().attributes();
            mode &= was.mode() | 0700;
            if ((was.mode() & OPEN_TO_ALL) != OPEN_TO_ALL || StoredTree.hasAcl(stat.xattrs())) {
                mode &= 0700;
                owner = was.uid();
            }
        }
        if (!old.isEmpty()) {
            listener.warn(WarningCode.REPLACED_DIRECTORY,
                    path + " is a new directory with the mode " + Integer.toOctalString(mode)
                            + ", without any grants, quota or extended attributes of " + Report.sample(old));
        }
        return PatchEdit.directory(path, mode, owner);
    }
}
