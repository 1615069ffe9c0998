package io.nokv.fsmeta.api;

import io.nokv.base.codec.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rule of {@link Namespace#writeLimits}. A server runs it on its own namespace, and a gateway on a server that lacks the call. */
public final class WriteLimitSearch {
    private static final int SETGID = 02000;
    /** The prefix of an unused name, whose creation is tried. */
    private static final String PROBE = ".nokv-probe-";

    private final Namespace reader;
    private final Namespace writer;
    private final String mount;
    private final EntryPath path;
    private final List<WriteLimits.Limit> limits = new ArrayList<>();

    private WriteLimitSearch(Namespace reader, Namespace writer, String mount, EntryPath path) {
        this.reader = reader;
        this.writer = writer;
        this.mount = mount;
        this.path = path;
    }

    /**
     * Returns the limits of a file, after checking that the writer may create one in its directory.
     *
     * @param reader reads the entries and quotas, also those that are hidden from the writer
     * @param path an absolute path; it follows no symlink
     */
    public static WriteLimits find(Namespace reader, Namespace writer, String mount, EntryPath path) {
        if (path.start() != 0 || path.name() == null) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the path of a file must be absolute, not " + path);
        }
        WriteLimitSearch search = new WriteLimitSearch(reader, writer, mount,
                path.withoutTrailingSlash().with(EntryPath.Symlinks.NONE));
        search.requireWritable();
        return search.find();
    }

    private void requireWritable() {
        long number = 0;
        for (Attributes taken = stat(sibling(number)); taken != null; taken = stat(sibling(number))) {
            number = Math.max(number, taken.version()) + 1;
        }
        EntryPath sibling = sibling(number);
        try {
            DryRun.run(writer, mount, List.of(
                    Change.create(mount, sibling, NewInode.file(0644)).creatingParents(NewInode.directory(0755))),
                    sibling);
        } catch (NamespaceException e) {
            // A full quota must not prevent a replacement.
            if (e.reason() != Reason.QUOTA_EXCEEDED) {
                throw new NamespaceException(e.reason(),
                        String.valueOf(e.getMessage()).replace(PROBE + number, String.valueOf(path.name())), e);
            }
        }
    }

    private EntryPath sibling(long number) {
        return EntryPath.of(Bytes.concat(path.parent().bytes(), (PROBE + number).getBytes(StandardCharsets.UTF_8)))
                .with(EntryPath.Symlinks.NONE);
    }

    private WriteLimits find() {
        Deque<EntryPath> directories = new ArrayDeque<>();
        for (EntryPath above = path.parent(); above.name() != null; above = above.parent()) {
            directories.addFirst(above.withoutTrailingSlash());
        }
        add(reader, Namespace.ROOT_INODE);
        Attributes parent = stat(EntryPath.of("/"));
        for (EntryPath directory : directories) {
            Attributes found = stat(directory);
            if (found != null && found.isDirectory()) {
                parent = found;
                add(reader, found.inode());
            }
        }
        Attributes existing = stat(path);
        Attributes old = existing != null && existing.type() == FileType.FILE ? existing : null;
        addOwners(parent, old);
        return new WriteLimits(old == null ? 0 : old.size(), limits);
    }

    private void addOwners(@Nullable Attributes parent, @Nullable Attributes old) {
        // A replaced file keeps its owner only if the writer could have written it.
        Attributes kept = old != null && DryRun.mayApply(writer, mount,
                new Mutation.SetAttr(mount, old.inode(), null, null, null, old.size(), null, null, null), path)
                        ? old
                        : null;
        Attributes owner = kept == null && parent != null && givesOwner(parent) ? parent : kept;
        Attributes group = kept == null && parent != null && (parent.mode() & SETGID) != 0 ? parent : owner;
        add(owner == null ? writer : reader, owner == null ? QuotaScope.OWN_USER : QuotaScope.ofUser(owner.uid()));
        add(group == null ? writer : reader, group == null ? QuotaScope.OWN_GROUP : QuotaScope.ofGroup(group.gid()));
    }

    /** Returns whether a new file gets the owner of its directory. A writer with a uid owns it instead, and may not give the directory away. */
    private boolean givesOwner(Attributes directory) {
        return (directory.uid() != 0 || directory.gid() != 0) && reader.mount(mount).has(MountOption.POSIX_DEFAULTS)
                && DryRun.mayApply(writer, mount, new Mutation.SetAttr(mount, directory.inode(), null,
                        directory.uid() ^ 1, null, null, null, null, null), path);
    }

    private @Nullable Attributes stat(EntryPath entry) {
        try {
            return reader.stat(mount, entry, 0).entry().attributes();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return null;
        }
    }

    private void add(Namespace caller, long scope) {
        try {
            Quota quota = caller.quota(mount, scope);
            if (quota.limitBytes() > 0) {
                limits.add(new WriteLimits.Limit(quota.scope(), quota.limitBytes()));
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
        }
    }
}
