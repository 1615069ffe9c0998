package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.XattrRecord;
import java.util.ArrayList;
import java.util.List;

/** Pages of a whole tree in the order of its keys. */
public final class TreeListing {
    /** Keys, targets and extended attributes of a page; one more entry begins as long as they are below. */
    private static final int PAGE_BYTES = 1 << 20;

    private TreeListing() {}

    /** @param login the login from which the entries of private directories are hidden; {@link io.nokv.fsmeta.api.Principals#NO_ID} hides nothing */
    public static TreePage page(NamespaceReads reads, long directory, TreeRange range, List<XattrName> xattrs,
            int limit, long login) {
        if (limit < 1 || limit > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "page size must be between 1 and " + Namespace.MAX_PAGE + " keys, not " + limit);
        }
        if (xattrs.size() > TreePage.MAX_XATTRS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a listing can request at most " + TreePage.MAX_XATTRS + " extended attributes, not "
                            + xattrs.size());
        }
        SubtreeKeys walk = new SubtreeKeys(reads, directory, range, login);
        List<TreePage.Item> items = new ArrayList<>();
        List<SubtreeKeys.Leaf> piece = new ArrayList<>();
        long bytes = 0;
        SubtreeKeys.Leaf leaf = walk.next();
        while (leaf != null && items.size() < limit) {
            piece.clear();
            // Values are read for few entries at a time, since they may be large.
            int most = Math.min(limit - items.size(), xattrs.isEmpty() ? Limits.BATCH : Limits.BATCH / xattrs.size());
            for (; leaf != null && piece.size() < most; leaf = walk.next()) {
                piece.add(leaf);
            }
            for (TreePage.Item item : items(reads, piece, xattrs)) {
                if (bytes > PAGE_BYTES) {
                    return new TreePage(items, item.key(), reads.view.version());
                }
                items.add(item);
                bytes += bytes(item);
            }
        }
        return new TreePage(items, leaf == null ? null : leaf.key(), reads.view.version());
    }

    private static List<TreePage.Item> items(NamespaceReads reads, List<SubtreeKeys.Leaf> leaves,
            List<XattrName> names) {
        List<Entry> entries = EntryBatch.entries(reads, leaves.stream().map(SubtreeKeys.Leaf::found).toList());
        List<byte[]> keys = new ArrayList<>(leaves.size() * names.size());
        for (SubtreeKeys.Leaf leaf : leaves) {
            names.forEach(name -> keys.add(Keys.xattr(reads.mount, leaf.found().inode(), name)));
        }
        List<byte[]> rows = keys.isEmpty() ? List.of() : reads.view.multiGet(keys);
        List<TreePage.Item> items = new ArrayList<>(leaves.size());
        for (int i = 0; i < leaves.size(); i++) {
            List<Xattr> xattrs = names.isEmpty() ? List.of() : new ArrayList<>(names.size());
            for (int j = 0; j < names.size(); j++) {
                int at = i * names.size() + j;
                byte[] value = rows.get(at) == null
                        ? null
                        : EnforcedAcls.effective(reads, names.get(j),
                                NamespaceReads.decoded(keys.get(at), rows.get(at), XattrRecord::decode).value(),
                                entries.get(i)::attributes);
                if (value != null) {
                    xattrs.add(new Xattr(names.get(j), value));
                }
            }
            items.add(new TreePage.Item(leaves.get(i).key(), entries.get(i), xattrs));
        }
        return items;
    }

    private static long bytes(TreePage.Item item) {
        byte[] target = item.entry().attributes().target();
        long bytes = item.key().length + (target == null ? 0 : target.length);
        for (Xattr xattr : item.xattrs()) {
            bytes += xattr.name().length() + xattr.value().length;
        }
        return bytes;
    }
}
