package io.nokv.load.list;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.load.input.InputException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The check that a load gives no granted entry to another directory. A new inode number alone is no evidence, because a list does not show whether
 * its file system keeps them. The directory must also have another owner, or another mtime while the former directory may have moved: its
 * number is listed elsewhere, or the list covers only a part of the source.
 */
final class SuccessorCheck {
    private final PathList list;
    private final String mount;
    private final TreeEdits edits;
    /** The sorted inode numbers of the listed directories. They are read only if a granted directory has a new number. */
    private long @Nullable [] directories;
    /** The listed directories that have no listed ancestor. They are read together with {@link #directories}. */
    private final Set<String> roots = new HashSet<>();

    SuccessorCheck(PathList list, String mount, TreeEdits edits) {
        this.list = list;
        this.mount = mount;
        this.edits = edits;
    }

    /** Suspends the grants that a directory with a new inode number would inherit from another. An unrecorded scan fails instead. */
    synchronized void run(PathEntry successor, Entry stored) {
        Attributes former = stored.attributes();
        boolean hasOtherOwner = (int) successor.get(EntryField.UID, former.uid()) != former.uid();
        boolean hasSameMtime = successor.has(EntryField.MTIME)
                && successor.get(EntryField.MTIME, 0) == former.mtimeNs();
        if ((hasOtherOwner || !hasSameMtime) && edits.mayHaveOwnGrant(stored)
                && (hasOtherOwner || isListed(former.facts().inode()) || isInPartOfSource(successor))) {
            if (edits.scan().isRecorded()) {
                edits.scan().suspendGrants(stored);
                return;
            }
            throw new InputException("the load has stopped, because another directory has taken the path "
                    + successor.shownPath()
                    + ", whose entry may have grants for the former files; revoke them, or remove the entry in NoKV, and repeat the load");
        }
    }

    /** Returns whether the list omits a directory above an entry that an earlier scan has read. The former directory may have moved there. */
    private boolean isInPartOfSource(PathEntry successor) {
        Attributes target = edits.attributes(List.of(edits.directory(Map.of(), ""))).getFirst();
        if (target != null && edits.scan().loadsSubdirectory(target)) {
            return true;
        }
        String root = rootOf(BytePaths.of(successor.path));
        return root != null && !root.isEmpty() && ((target != null && target.facts().inode() != 0)
                || edits.find(List.of(BytePaths.parent(root))).values().stream()
                        .anyMatch(ancestor -> ancestor.attributes().facts().inode() != 0));
    }

    private @Nullable String rootOf(String path) {
        String at = path;
        while (!at.isEmpty() && !roots.contains(at)) {
            at = BytePaths.parent(at);
        }
        return roots.contains(at) ? at : null;
    }

    private boolean isListed(long inode) {
        if (directories == null) {
            LongStream.Builder numbers = LongStream.builder();
            list.scan(mount, entry -> {
                if (entry.isDirectory()) {
                    if (rootOf(BytePaths.of(entry.path)) == null) {
                        roots.add(BytePaths.of(entry.path));
                    }
                    numbers.add(entry.get(EntryField.SOURCE_INODE, 0));
                }
                return true;
            });
            directories = numbers.build().sorted().toArray();
        }
        return Arrays.binarySearch(directories, inode) >= 0;
    }
}
