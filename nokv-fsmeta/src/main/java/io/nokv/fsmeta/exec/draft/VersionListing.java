package io.nokv.fsmeta.exec.draft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.merge.PathComparison;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.fsmeta.merge.TreePath;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The versioned state of each path in one version of a dataset, as a client lists it. Not thread-safe. */
final class VersionListing {
    private static final int ITEM_BYTES = 256;
    private static final int SHARED_ITEM_BYTES = 48;

    final TreeNode top;
    final NavigableMap<String, Item> items;
    /** The paths at which the version differs from the one that it was listed from, also only in attributes. */
    final Set<String> changed = new TreeSet<>();

    /** Lists a tree, or only its differences from another listing. Fails unless the caller may read every entry. */
    VersionListing(TreeNode top, @Nullable VersionListing other, TxnRunner runner, TreeWork work) {
        this.top = top;
        this.items = other == null ? new TreeMap<>() : new TreeMap<>(other.items);
        work.accept((long) SHARED_ITEM_BYTES * items.size());
        PathComparison<TreeNode> comparison = new PathComparison<>(
                new Pair<>(TreePath.TOP, null, other == null ? null : other.top, top),
                other == null ? ChangedEntries.UNKNOWN : ChangedEntries.between(other.top, top, runner, work),
                () -> work.accept(0));
        for (Pair<TreeNode> pair = comparison.next(); pair != null; pair = comparison.next()) {
            String path = text(pair.path().bytes());
            TreeNode node = pair.after();
            if (node != null) {
                requireReadable(node, path);
            }
            Item item = node == null || path.isEmpty() ? null : itemOf(node, path);
            if (item == null) {
                items.remove(path);
            } else {
                work.accept(ITEM_BYTES + path.length());
                items.put(path, item);
                if (other != null) {
                    changed.add(path);
                }
            }
        }
    }

    private static String text(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        if (!Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the stored name " + NameEscapes.escape(bytes) + " is not valid UTF-8; rename it");
        }
        return text;
    }

    private static void requireReadable(TreeNode node, String path) {
        Attributes found = node.attributes();
        Identity who = CallContext.current().identity();
        int wanted = found.isDirectory()
                ? Permissions.READ | Permissions.SEARCH
                : Permissions.isRegular(found) ? Permissions.READ : 0;
        if (PrivateChanges.excludesCaller(found.creator(), found.mode())
                || (who != null && !new Permissions(node.reader().reads(), who).permits(found, wanted))) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "cannot read ./" + path + " at version "
                    + node.reader().reads().view.version()
                    + "; a merge needs read access to all entries of its versions");
        }
    }

    /** Returns null for an entry that is not versioned. */
    private @Nullable Item itemOf(TreeNode node, String path) {
        Attributes a = node.attributes();
        String parent = RelativePaths.parent(path);
        if (RelativePaths.isReserved(RelativePaths.name(path))
                || !(parent.isEmpty() || Item.isDirectory(items.get(parent)))) {
            return null;
        }
        return switch (a.type()) {
            case DIRECTORY -> Item.DIRECTORY;
            case SYMLINK -> Item.ofSymlink(text(a.target()), a.mode());
            case FILE -> {
                ContentRecord content = node.content().record();
                Digest digest = content.kind() == Content.Kind.INLINE && content.data().length == a.size()
                        ? Digest.ofBytes(content.data(), content.data().length)
                        : Digest.ofChecksum(content.checksum());
                yield Item.of(FileType.FILE, a.size(), "", a.mode(), a.mtimeNs()).withDigest(digest);
            }
            default -> null;
        };
    }

    TreeNode node(String path) {
        return Objects.requireNonNull(top.resolve(path.getBytes(UTF_8)));
    }

    /**
     * Gives a digest to each file without a SHA-256, which only a label of the live directory has. The first push has added the SHA-256 to the same bytes.
     * Where no other listing shows that, a digest of the content references stands in.
     */
    void completeDigests(List<VersionListing> all) {
        items.replaceAll((path, item) -> {
            if (!item.lacksDigest()) {
                return item;
            }
            TreeNode node = node(path);
            for (VersionListing other : all) {
                Item found = other.items.getOrDefault(path, Item.SPECIAL);
                if (item.hasSizeOf(found) && !found.lacksDigest() && found.storage() == Item.Storage.PUSHED
                        && hasBytesOf(node, other.node(path))) {
                    return item.withDigest(found.digest());
                }
            }
            ContentRecord content = node.content().record();
            String references = content.kind() == Content.Kind.EXTENTS
                    ? node.content().extents(0, Long.MAX_VALUE, Integer.MAX_VALUE).toString()
                    : content.location() + " " + content.checksum() + " " + Arrays.hashCode(content.data()) + " "
                            + item.mtimeNs() + " " + (content.kind() == Content.Kind.LOCATION ? "" : path);
            return item.withDigest(Digest.ofText(references)).withStorage(Item.Storage.NO_CHECKSUM);
        });
    }

    /** Returns whether two files of one size have the same bytes. Without stored bytes, the mtime is the only sign of a write. */
    private static boolean hasBytesOf(TreeNode file, TreeNode other) {
        return file.content().record().kind() == Content.Kind.EXTENTS
                ? StoredContent.referToSameBytes(file.content().iterator(0, Long.MAX_VALUE),
                        other.content().iterator(0, Long.MAX_VALUE))
                : file.attributes().mtimeNs() == other.attributes().mtimeNs();
    }
}
