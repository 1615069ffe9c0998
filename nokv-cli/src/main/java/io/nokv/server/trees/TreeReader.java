package io.nokv.server.trees;

import io.nokv.base.tree.Listing;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.tree.FileContents;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads a directory and everything below it at one version: parents before children, each directory as a whole before the next. */
public final class TreeReader {
    /** A directory that is being read. */
    private static final class Open implements Listing<Open> {
        private final DirectoryPages pages;
        private final long inode;
        private final byte[] path;
        /** Null before the first entry. */
        private DirPage page;
        private int at = -1;

        Open(DirectoryPages pages, long inode, byte[] path) {
            this.pages = pages;
            this.inode = inode;
            this.path = path;
        }

        @Override
        public long directory() {
            return inode;
        }

        @Override
        public Position advance() {
            page = page == null ? pages.first(inode) : page;
            for (at++; at == page.entries().size(); at = 0) {
                if (page.next() == null) {
                    return Position.END;
                }
                page = pages.next(inode, page);
            }
            return entry().attributes().isDirectory() ? Position.DIRECTORY : Position.FILE;
        }

        Entry entry() {
            return page.entries().get(at);
        }

        byte[] entryPath() {
            return below(path, entry().name().bytes());
        }

        @Override
        public Open subdirectory() {
            return new Open(pages, entry().inode(), entryPath());
        }
    }

    private final Namespace namespace;
    private final String mount;
    private final long version;
    private final boolean hasXattrs;
    /** Null if the mount is known to have no contents. */
    private final FileContents contents;
    private final Map<Long, Quota> quotas = new HashMap<>();

    /** @param version at which everything is read; it must stay readable meanwhile */
    public TreeReader(Namespace namespace, String mount, long version) {
        this.namespace = namespace;
        this.mount = mount;
        this.version = version;
        this.hasXattrs = !(namespace instanceof LocalNamespace local) || hasXattrs(local, mount, version);
        this.contents = mayHaveContents(namespace, mount, version) ? new FileContents(namespace, mount, version) : null;
        namespace.quotas(mount).forEach(quota -> quotas.put(quota.scope(), quota));
    }

    private static boolean mayHaveContents(Namespace namespace, String mount, long version) {
        if (namespace instanceof LocalNamespace local) {
            try (NamespaceView view = local.view(version); Rows<?> rows = view.scanContents(mount, 0, 0)) {
                return rows.next() != null
                        || view.batchGetAttr(mount, List.of(Namespace.TRASH_INODE)).getFirst() != null;
            }
        }
        return true;
    }

    private static boolean hasXattrs(LocalNamespace local, String mount, long version) {
        try (NamespaceView view = local.view(version); Rows<?> xattrs = view.scanXattrs(mount, 0, 0)) {
            // The scan skips the trash.
            return xattrs.next() != null
                    || (view.batchGetAttr(mount, List.of(Namespace.TRASH_INODE)).getFirst() != null);
        }
    }

    /** Gives {@code next} the directory {@code root} as "/" and everything below. */
    public void read(long root, Consumer<Node> next) {
        read(root, next, _ -> {});
    }

    /** Works like {@link #read(long, Consumer)}. {@code unreadable} also receives each file whose content the user may not read. */
    void read(long root, Consumer<Node> next, Consumer<Node> unreadable) {
        DirectoryPages pages = new DirectoryPages(namespace, mount, version, hasXattrs);
        if (contents != null) {
            pages.whenListed(contents::expect);
        }
        Attributes top = namespace.getAttr(mount, root, version);
        next.accept(node(new byte[]{'/'}, top, hasXattrs ? pages.xattrs(root) : List.of(), unreadable));
        NameOrderWalk<Open> walk = new NameOrderWalk<>(mount, new Open(pages, root, new byte[0]), 0);
        for (Open at = walk.nextEntry(); at != null; at = walk.nextEntry()) {
            Entry entry = at.entry();
            next.accept(node(at.entryPath(), entry.attributes(), hasXattrs ? pages.xattrs(entry.inode()) : List.of(),
                    unreadable));
        }
        // A content that the user may not read is omitted without an error, so this checks that the user still has the tree.
        namespace.getAttr(mount, root, version);
    }

    private static byte[] below(byte[] directory, byte[] name) {
        byte[] path = new byte[directory.length + 1 + name.length];
        System.arraycopy(directory, 0, path, 0, directory.length);
        path[directory.length] = '/';
        System.arraycopy(name, 0, path, directory.length + 1, name.length);
        return path;
    }

    private Node node(byte[] path, Attributes attributes, List<Xattr> xattrs, Consumer<Node> unreadable) {
        Quota quota = attributes.isDirectory() ? quotas.get(attributes.inode()) : null;
        Content content = contents == null || attributes.type() != FileType.FILE
                ? null
                : contents.of(attributes.inode());
        Node node = new Node(mount, path, attributes, xattrs,
                Content.none(attributes.size()).equals(content) ? null : content,
                quota == null ? 0 : quota.limitBytes(),
                quota == null ? 0 : quota.limitInodes());
        if (contents != null && attributes.type() == FileType.FILE && content == null) {
            unreadable.accept(node);
        }
        return node;
    }
}
