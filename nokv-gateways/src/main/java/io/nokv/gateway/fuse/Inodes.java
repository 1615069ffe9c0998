package io.nokv.gateway.fuse;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** The inodes that the kernel knows, how often it was told of each, and the way to change them. */
final class Inodes {
    static final XattrName CAPABILITY = XattrName.of("security.capability");

    /** The memory of an inode whose file has been opened. */
    private static final int INODE_BYTES = 1_024;

    record Known(Node node, long lookups) {}

    private final Namespace durable;
    private final Namespace asynchronous;
    /** The directories whose trees the file system shows. Only a {@link GrantedTree} has several. */
    private final Set<Long> roots = ConcurrentHashMap.newKeySet();
    private final String mount;
    private final LeasedDirectories leases;
    private final QuotaRetries quotaRetries = new QuotaRetries();
    private final Map<Long, Known> known = new ConcurrentHashMap<>();
    final InodeLimit<Known> limit = new InodeLimit<>(known, INODE_BYTES, k -> k.node.isOpen() ? null : k.node.entry());

    /** Versions of changes made here, whose events are still to come. */
    private final ConcurrentSkipListSet<Long> changes = new ConcurrentSkipListSet<>();

    /**
     * @param durable reads, and commits the changes, so that other clients see each one when its call returns
     * @param asynchronous opens files
     */
    Inodes(Namespace durable, Namespace asynchronous, LeasedDirectories leases, String mount) {
        this.leases = leases;
        this.durable = durable;
        this.asynchronous = asynchronous;
        this.mount = mount;
    }

    void addRoot(long directory) {
        roots.add(directory);
    }

    /** Returns the root under which the kernel has last seen an inode. Returns any root if the kernel has forgotten a directory on the way. */
    long rootOf(long inode) {
        Set<Long> visited = new HashSet<>();
        for (Node at = find(inode); at != null && visited.add(at.inode()); at = find(at.entry().parent())) {
            if (roots.contains(at.inode())) {
                return at.inode();
            }
        }
        return roots.iterator().next();
    }

    // ---- what the kernel knows ----------------------------------------------------------------------------------

    /** The kernel is about to be told of the inode once more. */
    Attributes remember(Entry fresh) {
        Node node = known.compute(fresh.inode(), (inode, before) -> before == null
                ? new Known(new Node(fresh.attributes()), 1)
                : new Known(before.node, before.lookups + 1)).node;
        node.named(fresh.parent(), fresh.name());
        return node.saw(fresh.attributes());
    }

    /** Returns the node of a request, and keeps it until the work ends. The kernel may forget it earlier if the request is abandoned. */
    Node pin(Request r) {
        long inode = r.inode();
        Known pinned = known.computeIfPresent(inode, (_, before) -> new Known(before.node, before.lookups + 1));
        if (pinned == null) {
            throw new Errno.Refusal(Errno.ESTALE);
        }
        r.reply().atEnd(() -> forget(inode, 1));
        return pinned.node;
    }

    long count() {
        return known.size();
    }

    /** The kernel has forgotten what it was told so often. */
    void forget(long inode, long lookups) {
        known.computeIfPresent(inode, (key, now) -> now.lookups <= lookups
                ? null
                : new Known(now.node, now.lookups - lookups));
    }

    /** Null when the kernel does not know it. */
    Node find(long inode) {
        Known found = known.get(inode);
        return found == null ? null : found.node;
    }

    /** ESTALE when the kernel does not know it, as after a restart for who has it over NFS. */
    Node get(long inode) {
        Node node = find(inode);
        if (node == null) {
            throw new Errno.Refusal(Errno.ESTALE);
        }
        return node;
    }

    /** Those that programs have open now. */
    List<Node> open() {
        return known.values().stream().map(Known::node).filter(Node::isOpen).toList();
    }

    /** A crash has undone some changes. */
    void doubt() {
        known.values().forEach(k -> k.node.doubt());
    }

    List<Long> all() {
        return List.copyOf(known.keySet());
    }

    // ---- attributes ---------------------------------------------------------------------------------------------

    /** Returns the current attributes, from a leased directory if possible. */
    Attributes leasedAttributes(long inode) {
        Attributes leased = leases.attributes(inode);
        return leased == null ? attributes(inode) : get(inode).saw(leased);
    }

    /** Reads the attributes from the server. */
    Attributes attributes(long inode) {
        Node node = get(inode);
        try {
            return node.saw(durable.getAttr(mount, inode, 0));
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND) {
                requireAccess(inode);
                return node.remove(); // by another client
            }
            throw e;
        }
    }

    /**
     * Checks that an inode is missing because it was removed. The server also reports the inodes that it hides from the user as missing.
     *
     * @throws NamespaceException NOT_PERMITTED if the user sees neither the mounted directory nor the whole mount
     */
    void requireAccess(long inode) {
        long root = rootOf(inode);
        if (durable.batchGetAttr(mount, List.of(root, Namespace.ROOT_INODE), 0).stream().allMatch(Objects::isNull)) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "the user no longer has a privilege on the directory "
                    + root + " of mount " + mount);
        }
    }

    /** Returns whether the user sees the whole mount, so that a missing inode has been removed and is not just hidden. */
    boolean seesWholeMount() {
        return durable.batchGetAttr(mount, List.of(Namespace.ROOT_INODE), 0).getFirst() != null;
    }

    /** Returns whether a failure shows that a file was removed after an {@linkplain FileState#isClosedEarly early close}, and then records the removal. */
    boolean discards(Node node, Exception failure) {
        try {
            if (node.wasOpened() && node.file().isClosedEarly && failure instanceof NamespaceException e
                    && e.reason() == Reason.NOT_FOUND && seesWholeMount()) {
                node.remove();
                return true;
            }
            return false;
        } catch (NamespaceException _) {
            return false; // The caller reports the first failure.
        }
    }

    /** Makes a change that the watch need not tell the kernel of. Opening a file does not wait for the disk, and has no event. */
    MutationResult apply(Mutation mutation) {
        if (mutation instanceof Mutation.Open) {
            return asynchronous.apply(mutation, null);
        }
        MutationResult result = quotaRetries.call(() -> leases.change(List.of(mutation),
                all -> all.size() == 1 ? List.of(durable.apply(mutation, null)) : durable.transact(all, null)))
                .getFirst();
        changes.add(result.version());
        return result;
    }

    /** Like {@link #apply}, for several steps. */
    List<MutationResult> transact(List<? extends Operation> steps) {
        return transact(steps, null);
    }

    List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        List<MutationResult> results = quotaRetries.call(() -> leases.change(steps, all -> durable.transact(all, id)));
        changes.add(results.getLast().version());
        return results;
    }

    /** Converts the content of a file to extents unless it has them, and returns its attributes. */
    Attributes requireExtents(MountContents contents, long inode) throws IOException {
        try {
            return leases.changeContent(inode, () -> {
                try {
                    return contents.requireExtents(inode);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    boolean isOwn(long version) {
        return changes.contains(version);
    }

    /** All events before this version have come. */
    void passed(long version) {
        changes.headSet(version).clear();
    }

    /** Records that this mount has removed a name of an inode. */
    void unlinked(long inode, boolean inodeRemoved) {
        Node node = find(inode);
        // The server reports only that the last name is gone. Any mount, including this one, may still have to close the file.
        if (inodeRemoved && (node == null || !node.known().isDirectory())) {
            quotaRetries.expectRelease();
        }
        if (node != null) {
            node.unlinkedHere();
            if (inodeRemoved && !node.isOpen()) {
                node.remove();
            }
        }
    }
}
