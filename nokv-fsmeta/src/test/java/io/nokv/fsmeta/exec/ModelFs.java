package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.record.Inodes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * One mount as a plain tree of objects: what the namespace promises, without rows, versions or transactions. Applies the
 * same mutations to answers of the same form (all versions 0). Not thread-safe; {@link #copy} is a snapshot.
 */
public final class ModelFs {
    /** What a mutation came to: exactly one of the two is not null. */
    public record Outcome(MutationResult result, Reason refused) {
        static Outcome of(MutationResult result) {
            return new Outcome(result, null);
        }

        static Outcome no(Reason reason) {
            return new Outcome(null, reason);
        }
    }

    /** Limits of a scope, 0 for none. */
    public record Limit(long bytes, long inodes) {
        /** Returns whether usage grows to more than the limit leaves beside the reserved room. */
        boolean rejects(Used before, Used after, Used reserved) {
            return (bytes > 0 && after.bytes > before.bytes && after.bytes + reserved.bytes > bytes)
                    || (inodes > 0 && after.inodes > before.inodes && after.inodes + reserved.inodes > inodes);
        }
    }

    /** What is charged in a scope. */
    public record Used(long bytes, long inodes) {
        static final Used NONE = new Used(0, 0);

        Used plus(Used more) {
            return new Used(bytes + more.bytes, inodes + more.inodes);
        }
    }

    private static final long MAX_LINKS = 65_000;

    final TreeMap<Long, ModelNode> nodes = new TreeMap<>();
    private final TreeMap<Long, Limit> quotas = new TreeMap<>();
    ModelOpenFiles open = new ModelOpenFiles();
    /** The last number given to a directory that nobody asks for. */
    private long unseen;
    /** What the change under way replaced: nodes as they were, null for those it made. Null when nobody wants to undo it. */
    private TreeMap<Long, ModelNode> undo;
    /** The room that running restores have reserved, by scope. It counts as used. */
    Map<Long, Used> reserved = Map.of();
    /** What is charged in each scope with a quota; null when it has to be counted again. */
    private TreeMap<Long, Used> counted;

    private ModelFs() {}

    /** A new mount as it was registered at {@code nowNs}. */
    public static ModelFs of(long nowNs) {
        ModelFs fs = new ModelFs();
        ModelNode root = new ModelNode(Namespace.ROOT_INODE, FileType.DIRECTORY);
        root.mode = 0755;
        root.atimeNs = nowNs;
        root.mtimeNs = nowNs;
        root.ctimeNs = nowNs;
        root.createdNs = nowNs;
        fs.nodes.put(root.inode, root);
        return fs;
    }

    /** The same tree, independent from now on. */
    public ModelFs copy() {
        ModelFs copy = new ModelFs();
        nodes.forEach((inode, node) -> copy.nodes.put(inode, node.copy()));
        copy.quotas.putAll(quotas);
        copy.reserved = reserved;
        copy.unseen = unseen;
        copy.open = open.copy();
        return copy;
    }

    /** How many inodes there are. */
    public int size() {
        return nodes.size();
    }

    /** In order of their numbers, but for the trash. */
    public List<Long> inodes() {
        Set<Long> trashed = trashed();
        return nodes.values().stream().filter(node -> node.inode == Namespace.ROOT_INODE
                || node.names.stream().anyMatch(name -> !trashed.contains(name.parent()))).map(node -> node.inode)
                .toList();
    }

    /** In order of their numbers, with the trash. */
    List<Long> everyInode() {
        return List.copyOf(nodes.keySet());
    }

    // ---- reads ------------------------------------------------------------------------------------------------

    /** Null when there is none. */
    public Attributes attributes(long inode) {
        ModelNode node = nodes.get(inode);
        return node == null ? null : attributes(node);
    }

    private Attributes attributes(ModelNode n) {
        long links = n.isDirectory() ? 2 + subdirectories(n) : n.names.size();
        return new Attributes(n.inode, n.type, n.mode, n.uid, n.gid, links, n.size, n.rdev, n.atimeNs, n.mtimeNs,
                n.ctimeNs, n.createdNs, 0, n.target);
    }

    private long subdirectories(ModelNode n) {
        return n.children.values().stream().filter(c -> nodes.get(c).isDirectory()).count();
    }

    /** Null when the inode is no directory. */
    public List<Entry> list(long directory) {
        ModelNode node = nodes.get(directory);
        if (node == null || !node.isDirectory()) {
            return null;
        }
        List<Entry> entries = new ArrayList<>();
        for (Map.Entry<FileName, Long> e : node.children.entrySet()) {
            entries.add(new Entry(directory, e.getKey(), attributes(nodes.get(e.getValue()))));
        }
        return entries;
    }

    /** Everything below, depth first, parents before children, names in order. */
    public List<Entry> walk(long directory) {
        List<Entry> out = new ArrayList<>();
        for (Entry e : list(directory)) {
            out.add(e);
            if (e.attributes().isDirectory()) {
                out.addAll(walk(e.inode()));
            }
        }
        return out;
    }

    /** All entries by parent and name, but for the trash. */
    public List<Entry> entries() {
        Set<Long> trashed = trashed();
        List<Entry> out = new ArrayList<>();
        for (ModelNode node : nodes.values()) {
            if (node.isDirectory() && !trashed.contains(node.inode)) {
                out.addAll(list(node.inode));
            }
        }
        return out;
    }

    /** By inode and name, but for the trash. */
    public List<InodeXattr> xattrs() {
        List<InodeXattr> out = new ArrayList<>();
        inodes().forEach(
                inode -> nodes.get(inode).xattrs.values().forEach(x -> out.add(new InodeXattr(inode, x))));
        return out;
    }

    /** The directories in the trash. */
    private Set<Long> trashed() {
        Set<Long> trashed = new TreeSet<>();
        Deque<Long> left = new ArrayDeque<>(Inodes.ROOTS_OF_TRASH);
        while (!left.isEmpty()) {
            ModelNode node = nodes.get(left.remove());
            if (node != null && node.isDirectory()) {
                trashed.add(node.inode);
                left.addAll(node.children.values());
            }
        }
        return trashed;
    }

    /** Which refusal a read of {@code name} in {@code parent} gives; null when the entry is there. */
    public Reason lookupRefusal(long parent, FileName name) {
        Reason bad = directoryRefusal(parent);
        return bad != null ? bad : nodes.get(parent).children.containsKey(name) ? null : Reason.NOT_FOUND;
    }

    /** Null when {@code inode} is a directory. */
    public Reason directoryRefusal(long inode) {
        ModelNode node = nodes.get(inode);
        return node == null ? Reason.NOT_FOUND : node.isDirectory() ? null : Reason.NOT_A_DIRECTORY;
    }

    // ---- quotas -----------------------------------------------------------------------------------------------

    /** Null when done; else why not. */
    public Reason setQuota(long scope, long limitBytes, long limitInodes) {
        Reason bad = directoryRefusal(scope);
        counted = null;
        if (bad == null && limitBytes == 0 && limitInodes == 0) {
            quotas.remove(scope);
        } else if (bad == null) {
            quotas.put(scope, new Limit(limitBytes, limitInodes));
        }
        return bad;
    }

    public TreeMap<Long, Limit> quotas() {
        return new TreeMap<>(quotas);
    }

    /** What is charged below {@code scope}: every inode that has a name there, once. */
    public Used used(long scope) {
        long bytes = 0;
        long inodes = 0;
        for (ModelNode node : nodes.values()) {
            if (isCharged(node, scope)) {
                bytes += node.size;
                inodes++;
            }
        }
        return new Used(bytes, inodes);
    }

    private boolean isCharged(ModelNode node, long scope) {
        return !Inodes.isRoot(node.inode) && (scope == Namespace.ROOT_INODE
                || node.names.stream().anyMatch(name -> isBelow(name.parent(), scope)));
    }

    /** Whether {@code directory} is {@code top} or below it; the trash counts for the whole mount. */
    private boolean isBelow(long directory, long top) {
        for (long at = directory;; at = nodes.get(at).names.first().parent()) {
            if (at == top) {
                return true;
            }
            if (Inodes.isRoot(at)) {
                return top == Namespace.ROOT_INODE;
            }
        }
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    /**
     * Applies a change, or refuses it and stays as it was.
     *
     * @param number gives the number of a new inode, asked only when one is made
     */
    public Outcome apply(Mutation mutation, long nowNs, LongSupplier number) {
        if (ModelNode.isRemoved(nodes, mutation)) {
            return Outcome.no(Reason.NOT_FOUND);
        }
        if (ModelNode.changesTrashEntry(nodes, mutation)) {
            return Outcome.no(Reason.NOT_PERMITTED);
        }
        return applyInTrashToo(mutation, nowNs, number);
    }

    /** As {@link #apply}, without the rules of the trash. */
    Outcome applyInTrashToo(Mutation mutation, long nowNs, LongSupplier number) {
        TreeMap<Long, Limit> limits = new TreeMap<>(quotas);
        TreeMap<Long, Used> before = quotas.isEmpty() ? null : counted();
        undo = quotas.isEmpty() ? null : new TreeMap<>();
        Outcome outcome = change(mutation, nowNs, number);
        TreeMap<Long, ModelNode> replaced = undo;
        undo = null;
        counted = outcome.refused == null ? null : before;
        if (before == null || outcome.refused != null || mutation instanceof Mutation.RemoveSubtree
                || !exceedsQuota(before)) {
            return outcome;
        }
        replaced.forEach((inode, node) -> {
            if (node == null) {
                nodes.remove(inode);
            } else {
                nodes.put(inode, node);
            }
        });
        quotas.putAll(limits);
        counted = before;
        return Outcome.no(Reason.QUOTA_EXCEEDED);
    }

    /** As {@link #apply}, whatever quotas and the trash say. */
    Outcome force(Mutation mutation, long number) {
        counted = null;
        return change(mutation, 0, () -> number);
    }

    private Outcome change(Mutation mutation, long nowNs, LongSupplier number) {
        return switch (mutation) {
            case Mutation.Create c -> create(c, nowNs, number);
            case Mutation.SetAttr s -> setAttr(s, nowNs);
            case Mutation.Link l -> link(l, nowNs);
            case Mutation.Open o -> open(o);
            case Mutation.Close c -> close(c);
            case Mutation.Unlink u -> unlink(u, nowNs);
            case Mutation.RemoveDir r -> removeDir(r, nowNs);
            case Mutation.RemoveSubtree r -> removeSubtree(r, nowNs, number);
            case Mutation.Rename r -> rename(r, nowNs);
            case Mutation.SetXattr s -> setXattr(s, nowNs);
            case Mutation.RemoveXattr r -> removeXattr(r, nowNs);
            case Mutation.WriteContent _ -> throw new UnsupportedOperationException("the model has no file contents");
        };
    }

    /** To be called before a node is changed, made or removed. */
    private void touch(long inode) {
        if (undo != null && !undo.containsKey(inode)) {
            ModelNode node = nodes.get(inode);
            undo.put(inode, node == null ? null : node.copy());
        }
    }

    private TreeMap<Long, Used> counted() {
        if (counted == null) {
            counted = new TreeMap<>();
            quotas.keySet().forEach(scope -> counted.put(scope, used(scope)));
        }
        return counted;
    }

    /** Takes the state of another model, which is not used any more. */
    void become(ModelFs other) {
        nodes.clear();
        nodes.putAll(other.nodes);
        quotas.clear();
        quotas.putAll(other.quotas);
        unseen = other.unseen;
        open = other.open;
        counted = null;
    }

    private boolean exceedsQuota(TreeMap<Long, Used> before) {
        return quotas.entrySet().stream().anyMatch(quota -> quota.getValue().rejects(before.get(quota.getKey()),
                counted().get(quota.getKey()), reserved.getOrDefault(quota.getKey(), Used.NONE)));
    }

    private ModelNode child(long parent, FileName name) {
        Long inode = nodes.get(parent).children.get(name);
        return inode == null ? null : nodes.get(inode);
    }

    private Entry entry(long parent, FileName name) {
        return new Entry(parent, name, attributes(child(parent, name)));
    }

    private void contentChanged(ModelNode directory, long nowNs) {
        touch(directory.inode);
        directory.mtimeNs = nowNs;
        directory.ctimeNs = nowNs;
    }

    private void statusChanged(ModelNode node, long nowNs) {
        touch(node.inode);
        node.ctimeNs = nowNs;
    }

    private void addName(ModelNode node, long parent, FileName name) {
        touch(node.inode);
        touch(parent);
        nodes.get(parent).children.put(name, node.inode);
        node.names.add(new ModelNode.Name(parent, name));
    }

    private void removeName(ModelNode node, long parent, FileName name) {
        touch(node.inode);
        touch(parent);
        nodes.get(parent).children.remove(name);
        node.names.remove(new ModelNode.Name(parent, name));
    }

    private Outcome create(Mutation.Create c, long nowNs, LongSupplier number) {
        Reason bad = directoryRefusal(c.parent());
        if (bad != null) {
            return Outcome.no(bad);
        }
        if (child(c.parent(), c.name()) != null) {
            return Outcome.no(Reason.ALREADY_EXISTS);
        }
        ModelNode node = ModelNode.of(c.inode(), number.getAsLong(), nodes.get(c.parent()), nowNs);
        touch(node.inode);
        nodes.put(node.inode, node);
        addName(node, c.parent(), c.name());
        contentChanged(nodes.get(c.parent()), nowNs);
        return Outcome.of(new MutationResult(0, entry(c.parent(), c.name()), null, false));
    }

    private Outcome setAttr(Mutation.SetAttr s, long nowNs) {
        ModelNode node = nodes.get(s.inode());
        if (node == null) {
            return Outcome.no(Reason.NOT_FOUND);
        }
        boolean sizeFixed = node.type != FileType.FILE && !node.isDirectory();
        if (node.sizeAfter(s) != node.size && sizeFixed) {
            return Outcome.no(Reason.INVALID_ARGUMENT);
        }
        touch(node.inode);
        node.set(s, nowNs);
        ModelAcls.followMode(node);
        statusChanged(node, nowNs);
        node.ctimeNs = s.ctimeNs() == null ? node.ctimeNs : s.ctimeNs();
        return changed(node);
    }

    private Outcome changed(ModelNode node) {
        return Outcome.of(new MutationResult(0, entryOf(node), null, false));
    }

    private Entry entryOf(ModelNode node) {
        return node.names.isEmpty()
                ? new Entry(node.inode == Namespace.ROOT_INODE ? node.inode : 0, null, attributes(node))
                : new Entry(node.names.first().parent(), node.names.first().name(), attributes(node));
    }

    void beginSession(long session, long nowNs) {
        trash(Inodes.ORPHANS, nowNs);
        open.begin(session);
    }

    void endSession(long session) {
        open.end(session).forEach(inode -> close(inode, session));
        counted = null;
    }

    private Outcome open(Mutation.Open o) {
        ModelNode node = nodes.get(o.inode());
        Reason bad = open.open(node, o.session());
        return bad == null ? changed(node) : Outcome.no(bad);
    }

    private Outcome close(Mutation.Close c) {
        Reason bad = open.closeRefusal(c.inode(), c.session());
        if (bad != null) {
            return Outcome.no(bad);
        }
        Entry was = entryOf(nodes.get(c.inode()));
        return Outcome.of(new MutationResult(0, was, null, close(c.inode(), c.session())));
    }

    /** Whether the file goes with it. */
    private boolean close(long inode, long session) {
        open.close(inode, session);
        return nodes.get(inode).names.isEmpty() && !open.isOpen(inode) && nodes.remove(inode) != null;
    }

    private Outcome setXattr(Mutation.SetXattr s, long nowNs) {
        ModelNode node = nodes.get(s.inode());
        if (node == null) {
            return Outcome.no(Reason.NOT_FOUND);
        }
        if (s.name().equals(PosixAcl.ACCESS)) {
            if (Arrays.equals(s.value(), ModelAcls.MALFORMED)) {
                return Outcome.no(Reason.INVALID_ARGUMENT);
            }
            statusChanged(node, nowNs);
            ModelAcls.set(node, s.value());
            return changed(node);
        }
        boolean exists = node.xattrs.containsKey(s.name());
        if (exists ? s.mode() == Mutation.XattrMode.CREATE : s.mode() == Mutation.XattrMode.REPLACE) {
            return Outcome.no(exists ? Reason.ALREADY_EXISTS : Reason.XATTR_NOT_FOUND);
        }
        statusChanged(node, nowNs);
        node.xattrs.put(s.name(), new Xattr(s.name(), s.value()));
        return changed(node);
    }

    private Outcome removeXattr(Mutation.RemoveXattr r, long nowNs) {
        ModelNode node = nodes.get(r.inode());
        if (node == null || !node.xattrs.containsKey(r.name())) {
            return Outcome.no(node == null ? Reason.NOT_FOUND : Reason.XATTR_NOT_FOUND);
        }
        statusChanged(node, nowNs);
        node.xattrs.remove(r.name());
        return changed(node);
    }

    private Outcome link(Mutation.Link l, long nowNs) {
        Reason bad = directoryRefusal(l.parent());
        ModelNode node = nodes.get(l.inode());
        if (bad != null) {
            return Outcome.no(bad);
        }
        if (node == null || node.names.isEmpty() && !node.isDirectory()) {
            return Outcome.no(Reason.NOT_FOUND);
        }
        if (node.isDirectory()) {
            return Outcome.no(Reason.IS_A_DIRECTORY);
        }
        if (child(l.parent(), l.name()) != null) {
            return Outcome.no(Reason.ALREADY_EXISTS);
        }
        if (node.names.size() >= MAX_LINKS) {
            return Outcome.no(Reason.TOO_MANY_LINKS);
        }
        addName(node, l.parent(), l.name());
        statusChanged(node, nowNs);
        contentChanged(nodes.get(l.parent()), nowNs);
        return Outcome.of(new MutationResult(0, entry(l.parent(), l.name()), null, false));
    }

    private Outcome unlink(Mutation.Unlink u, long nowNs) {
        Reason bad = lookupRefusal(u.parent(), u.name());
        if (bad != null) {
            return Outcome.no(bad);
        }
        if (child(u.parent(), u.name()).isDirectory()) {
            return Outcome.no(Reason.IS_A_DIRECTORY);
        }
        Entry was = entry(u.parent(), u.name());
        boolean gone = takeName(u.parent(), u.name(), nowNs);
        contentChanged(nodes.get(u.parent()), nowNs);
        return Outcome.of(new MutationResult(0, was, null, gone));
    }

    /** Removes a name of a non-directory; true when the inode went with it. */
    private boolean takeName(long parent, FileName name, long nowNs) {
        ModelNode node = child(parent, name);
        removeName(node, parent, name);
        if (node.names.isEmpty() && open.isOpen(node.inode)) {
            statusChanged(node, nowNs);
            return true;
        }
        if (node.names.isEmpty()) {
            nodes.remove(node.inode);
            return true;
        }
        statusChanged(node, nowNs);
        return false;
    }

    private Outcome removeDir(Mutation.RemoveDir r, long nowNs) {
        Reason bad = lookupRefusal(r.parent(), r.name());
        if (bad != null) {
            return Outcome.no(bad);
        }
        ModelNode node = child(r.parent(), r.name());
        if (!node.isDirectory()) {
            return Outcome.no(Reason.NOT_A_DIRECTORY);
        }
        if (!node.children.isEmpty()) {
            return Outcome.no(Reason.NOT_EMPTY);
        }
        Entry was = entry(r.parent(), r.name());
        takeDirectory(node, r.parent(), r.name());
        contentChanged(nodes.get(r.parent()), nowNs);
        return Outcome.of(new MutationResult(0, was, null, true));
    }

    private void takeDirectory(ModelNode node, long parent, FileName name) {
        removeName(node, parent, name);
        nodes.remove(node.inode);
        quotas.remove(node.inode);
    }

    private Outcome removeSubtree(Mutation.RemoveSubtree r, long nowNs, LongSupplier number) {
        Reason bad = lookupRefusal(r.parent(), r.name());
        if (bad != null) {
            return Outcome.no(bad);
        }
        Entry was = entry(r.parent(), r.name());
        boolean restorable = !trashed().contains(r.parent());
        ModelNode root = trash(restorable ? Inodes.TRASH : Inodes.RECLAIMED, nowNs);
        long made = number.getAsLong();
        ModelNode into = new ModelNode(made == 0 ? --unseen : made, FileType.DIRECTORY);
        into.mode = 0700;
        into.atimeNs = nowNs;
        into.createdNs = nowNs;
        nodes.put(into.inode, into);
        String name = RemoveSubtreePrimitive.name(nowNs, was.inode());
        FileName free = FileName.of(name);
        for (int i = 2; root.children.containsKey(free); i++) {
            free = FileName.of(name + "-" + i);
        }
        addName(into, root.inode, free);
        if (restorable) {
            into.xattrs.put(Namespace.REMOVED_FROM_INODE, new Xattr(Namespace.REMOVED_FROM_INODE,
                    Long.toString(r.parent()).getBytes(StandardCharsets.US_ASCII)));
            into.xattrs.put(Namespace.REMOVED_FROM,
                    new Xattr(Namespace.REMOVED_FROM, ModelNode.pathOf(nodes, r.parent())));
        }
        ModelNode moved = child(r.parent(), r.name());
        removeName(moved, r.parent(), r.name());
        place(moved, into.inode, r.name(), nowNs);
        contentChanged(nodes.get(r.parent()), nowNs);
        contentChanged(into, nowNs);
        return Outcome.of(new MutationResult(0, was, null, false));
    }

    ModelNode trash(long inode, long nowNs) {
        return nodes.computeIfAbsent(inode, _ -> {
            ModelNode root = new ModelNode(inode, FileType.DIRECTORY);
            root.createdNs = nowNs;
            return root;
        });
    }

    /** What was removed for good goes, entry by entry. */
    void reclaim(long nowNs) {
        if (nodes.containsKey(Inodes.RECLAIMED)) {
            counted = null;
            reclaim(nodes.get(Inodes.RECLAIMED), nowNs);
        }
    }

    private void reclaim(ModelNode directory, long nowNs) {
        for (FileName name : List.copyOf(directory.children.keySet())) {
            ModelNode node = child(directory.inode, name);
            if (node.isDirectory()) {
                reclaim(node, nowNs);
                takeDirectory(node, directory.inode, name);
            } else {
                takeName(directory.inode, name, nowNs);
            }
        }
    }

    private Outcome rename(Mutation.Rename r, long nowNs) {
        Reason bad = directoryRefusal(r.fromParent());
        bad = bad != null ? bad : directoryRefusal(r.toParent());
        bad = bad != null ? bad : lookupRefusal(r.fromParent(), r.fromName());
        if (bad != null) {
            return Outcome.no(bad);
        }
        ModelNode from = child(r.fromParent(), r.fromName());
        ModelNode to = child(r.toParent(), r.toName());
        if (r.mode() == RenameMode.NO_REPLACE && to != null) {
            return Outcome.no(Reason.ALREADY_EXISTS);
        }
        if (r.mode() == RenameMode.EXCHANGE && to == null) {
            return Outcome.no(Reason.NOT_FOUND);
        }
        boolean exchange = r.mode() == RenameMode.EXCHANGE;
        if (to == from) {
            Entry other = exchange ? entry(r.fromParent(), r.fromName()) : null;
            return Outcome.of(new MutationResult(0, entry(r.toParent(), r.toName()), other, false));
        }
        boolean sameParent = r.fromParent() == r.toParent();
        if (from.isDirectory() && !sameParent && isBelow(r.toParent(), from.inode)
                || exchange && to.isDirectory() && !sameParent && isBelow(r.fromParent(), to.inode)) {
            return Outcome.no(Reason.INTO_ITSELF);
        }
        Entry replaced = null;
        boolean gone = false;
        if (!exchange && to != null) {
            if (from.isDirectory() != to.isDirectory()) {
                return Outcome.no(from.isDirectory() ? Reason.NOT_A_DIRECTORY : Reason.IS_A_DIRECTORY);
            }
            if (!to.children.isEmpty()) {
                return Outcome.no(Reason.NOT_EMPTY);
            }
            replaced = entry(r.toParent(), r.toName());
            if (to.isDirectory()) {
                takeDirectory(to, r.toParent(), r.toName());
                gone = true;
            } else {
                gone = takeName(r.toParent(), r.toName(), nowNs);
            }
        }
        removeName(from, r.fromParent(), r.fromName());
        if (exchange) {
            removeName(to, r.toParent(), r.toName());
            place(to, r.fromParent(), r.fromName(), nowNs);
        }
        place(from, r.toParent(), r.toName(), nowNs);
        contentChanged(nodes.get(r.fromParent()), nowNs);
        contentChanged(nodes.get(r.toParent()), nowNs);
        Entry other = exchange ? entry(r.fromParent(), r.fromName()) : replaced;
        return Outcome.of(new MutationResult(0, entry(r.toParent(), r.toName()), other, gone));
    }

    private void place(ModelNode node, long parent, FileName name, long nowNs) {
        addName(node, parent, name);
        statusChanged(node, nowNs);
    }
}
