package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** A mount of the namespace as a file system: it answers the requests about names and attributes, and forwards those about open files. */
final class NamespaceFiles implements KernelMount.FileSystem {
    private static final int EXCLUSIVE = 0200;
    private static final long LOOKUP_WAIT_MILLIS = 2;
    /** The largest number of seconds whose nanoseconds fit a long. */
    private static final long MAX_SECONDS = Long.MAX_VALUE / 1_000_000_000L;
    /** How long the kernel caches the attributes of a directory without a lease. It covers the rest of the system call that has looked the directory up. */
    private static final Duration UNLEASED_DIRECTORY_CACHE = Duration.ofMillis(100);
    /** The same time for the root. Each absolute path checks the root's mode, and no lookup refreshes it. */
    private static final Duration UNLEASED_ROOT_CACHE = Duration.ofSeconds(1);

    private final Namespace namespace;
    private final String mount;
    private final Capacity capacity;
    private final Inodes inodes;
    private final FileRequests files;
    private final FileData data;
    private final Listing listing;
    private final SharedLookups lookups;
    private final XattrRequests xattrs;
    private final LeasedDirectories leases;
    private final KernelNames names;
    private final Duration nameCache;

    /** @param nameCache how long the kernel may use a name without looking it up again */
    NamespaceFiles(Namespace namespace, String mount, Capacity capacity, Inodes inodes, FileRequests files,
            FileData data, KernelMount kernel, LeasedDirectories leases, KernelNames names, Duration nameCache) {
        this.leases = leases;
        this.names = names;
        this.nameCache = nameCache;
        this.namespace = namespace;
        this.mount = mount;
        this.capacity = capacity;
        this.inodes = inodes;
        this.files = files;
        this.data = data;
        this.listing = new Listing(namespace, mount, inodes, leases);
        this.lookups = new SharedLookups(namespace, mount, LOOKUP_WAIT_MILLIS, inodes::requireAccess);
        this.xattrs = new XattrRequests(namespace, mount, inodes, data, kernel, leases);
    }

    @Override
    public void limitInodes(KernelMount kernel) {
        names.sweep();
        inodes.limit.enforce(kernel);
    }

    @Override
    public int listingFlags() {
        return nameCache.isZero() ? 0 : Protocol.DO_READDIRPLUS | Protocol.READDIRPLUS_AUTO;
    }

    @Override
    public boolean answer(Request r) throws IOException {
        names.received(r);
        switch (r.opcode()) {
            case Protocol.LOOKUP -> lookup(r);
            case Protocol.GETATTR -> getAttributes(r);
            case Protocol.SETATTR -> setAttributes(r);
            case Protocol.READLINK -> r.answer().put(inodes.get(r.inode()).known().target());
            case Protocol.MKNOD -> {
                int mode = r.nextInt();
                int device = r.nextInt();
                int umask = r.nextInt();
                r.skip(4);
                answerEntry(r, make(r, Request.type(mode), mode, umask, device, r.nextName(), null));
            }
            case Protocol.MKDIR -> {
                int mode = r.nextInt();
                int umask = r.nextInt();
                answerEntry(r, make(r, FileType.DIRECTORY, mode, umask, 0, r.nextName(), null));
            }
            case Protocol.SYMLINK -> {
                FileName name = r.nextName();
                answerEntry(r, make(r, FileType.SYMLINK, 0777, 0, 0, name, r.nextString()));
            }
            case Protocol.LINK -> {
                long inode = r.nextInode();
                data.flushBeforeNewName(inode);
                r.reply().enter(PendingReply.Stage.CHANGING);
                answerEntry(r,
                        inodes.apply(new Mutation.Link(mount, inode, r.inode(), r.nextName())).entry());
            }
            case Protocol.UNLINK -> files.unlink(r.inode(), r.nextName());
            case Protocol.RMDIR -> {
                MutationResult gone = inodes.apply(new Mutation.RemoveDir(mount, r.inode(), r.nextName()));
                inodes.unlinked(gone.entry().inode(), gone.inodeRemoved());
            }
            case Protocol.RENAME -> rename(r, r.nextInode(), 0);
            case Protocol.RENAME2 -> {
                long to = r.nextInode();
                int flags = r.nextInt();
                r.skip(4);
                rename(r, to, flags);
            }
            case Protocol.CREATE -> create(r);
            case Protocol.OPENDIR -> r.answer().putLong(listing.open()).putLong(0);
            case Protocol.READDIR, Protocol.READDIRPLUS -> {
                long handle = r.nextLong();
                long offset = r.nextLong();
                int size = r.nextInt();
                ByteBuffer out = r.answer();
                listing.put(out.limit(out.position() + size), r.inode(), handle, offset,
                        r.opcode() == Protocol.READDIRPLUS, nameCache, r);
            }
            case Protocol.FSYNCDIR, Protocol.SYNCFS, Protocol.RELEASEDIR -> {
                // Every change of a name is already durable, and an open directory has no state.
            }
            case Protocol.STATFS -> capacity.answer(r, List.of(inodes.rootOf(r.inode())));
            case Protocol.GETXATTR -> xattrs.get(r);
            case Protocol.LISTXATTR -> xattrs.list(r);
            case Protocol.SETXATTR -> xattrs.set(r);
            case Protocol.REMOVEXATTR -> xattrs.remove(r);
            case Protocol.FORGET, Protocol.BATCH_FORGET -> {
                r.forEachForgotten(inodes::forget);
                return false;
            }
            default -> {
                return files.answer(r);
            }
        }
        return true;
    }

    // ---- names --------------------------------------------------------------------------------------------------

    private void lookup(Request r) {
        byte[] name = r.nextString();
        // An NFS server looks up the dots to find an inode by its handle.
        switch (new String(name, StandardCharsets.ISO_8859_1)) {
            case "." -> answerEntry(r, namespace.lookupInode(mount, r.inode(), 0));
            case ".." -> answerEntry(r,
                    new Entry(0, null,
                            namespace.getAttr(mount, namespace.lookupInode(mount, r.inode(), 0).parent(), 0)));
            default -> lookup(r, FileName.of(name));
        }
    }

    private void lookup(Request r, FileName name) {
        LeasedDirectories.Lookup leased = leases.lookup(r.inode(), name, nameCache.isZero() && names.takesLoans());
        Duration loan = names.lend(r, leased == null ? null : leased.loan());
        Entry found = leased == null ? lookups.find(r.inode(), name) : leased.entry();
        if (found == null) {
            // The kernel does not cache it, so that a file is found as soon as another client has created it.
            r.putEntry(r.answer(), null, Duration.ZERO);
        } else {
            answerEntry(r, found, nameCache.isZero() ? loan : nameCache,
                    loan.isZero() ? attributeCache(found.attributes()) : loan);
        }
    }

    private Mutation.Create creation(Request r, FileType type, int mode, int umask, int device, FileName name,
            byte[] target) {
        return new Mutation.Create(mount, r.inode(), name, new NewInode(type, mode & 07777 & ~umask,
                r.users.stored(r.uid()), r.groups.stored(r.gid()), target == null ? 0 : target.length, device, null,
                target).inheritingGroup().omitting(new NewInode.Omitted(false, false, mode & umask & 0777)));
    }

    private Entry make(Request r, FileType type, int mode, int umask, int device, FileName name, byte[] target) {
        Mutation.Create create = creation(r, type, mode, umask, device, name, target);
        MutationResult result = type == FileType.FILE
                ? inodes.transact(
                        List.of(create, new Mutation.WriteContent(mount, Mutation.resultOf(0), FileData.EMPTY)))
                        .getLast()
                : inodes.apply(create);
        return result.entry();
    }

    private void create(Request r) {
        int flags = r.nextInt();
        int mode = r.nextInt();
        int umask = r.nextInt();
        r.skip(4);
        try {
            files.create(r, creation(r, FileType.FILE, mode, umask, 0, r.nextName(), null), flags, nameCache);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.ALREADY_EXISTS && (flags & EXCLUSIVE) == 0) {
                // Another client was first. The kernel looks the name up again, checks the permissions and applies O_TRUNC.
                throw new Errno.Refusal(Errno.ESTALE);
            }
            throw e;
        }
    }

    private void rename(Request r, long toParent, int flags) {
        Mutation.RenameMode how = switch (flags) {
            case 0 -> Mutation.RenameMode.REPLACE;
            case 1 -> Mutation.RenameMode.NO_REPLACE;
            case 2 -> Mutation.RenameMode.EXCHANGE;
            default -> throw new Errno.Refusal(Errno.EINVAL);
        };
        FileName from = r.nextName();
        FileName to = r.nextName();
        flushBeforeRename(r.inode(), from);
        if (how == Mutation.RenameMode.EXCHANGE) {
            flushBeforeRename(toParent, to);
        } else {
            files.beforeUnlink(toParent, to);
        }
        r.reply().enter(PendingReply.Stage.CHANGING);
        MutationResult done = inodes
                .apply(new Mutation.Rename(mount, r.inode(), from, mount, toParent, to, how));
        Node moved = inodes.find(done.entry().inode());
        if (moved != null) {
            moved.named(toParent, to);
        }
        Entry replaced = done.replaced();
        if (replaced != null && how != Mutation.RenameMode.EXCHANGE) {
            files.unlinked(replaced.inode(), done.inodeRemoved());
        }
    }

    private void flushBeforeRename(long parent, FileName name) {
        if (data.hasPendingWrites()) {
            LeasedDirectories.Lookup leased = leases.lookup(parent, name, false);
            Entry entry = leased == null ? null : leased.entry();
            data.flushBeforeNewName((entry != null ? entry : namespace.lookup(mount, parent, name, 0)).inode());
        }
    }

    /** Replies with an entry, and counts one lookup of it. */
    void answerEntry(Request r, Entry entry) {
        answerEntry(r, entry, nameCache, attributeCache(entry.attributes()));
    }

    private void answerEntry(Request r, Entry entry, Duration cachedFor, Duration attributeCache) {
        Attributes known = inodes.remember(entry);
        r.reply().ifAbandoned(() -> inodes.forget(known.inode(), 1));
        if (r.opcode() != Protocol.LOOKUP) {
            inodes.get(known.inode()).changedHere(entry.attributes());
        }
        r.answerEntry(known, files.refreshIfGrown(r, known) ? Duration.ZERO : cachedFor, attributeCache);
    }

    // ---- attributes ---------------------------------------------------------------------------------------------

    /** Returns whether recalls keep the kernel's attributes of directories current. A working directory is used without a lookup that would refresh them. */
    private boolean lendsAttributes() {
        return nameCache.isZero() && names.takesLoans() && leases.mayLease();
    }

    /** Returns how long the kernel may cache attributes that come without a loan. */
    private Duration attributeCache(Attributes attributes) {
        return attributes.isDirectory() && lendsAttributes() ? UNLEASED_DIRECTORY_CACHE : Request.ATTRIBUTE_CACHE;
    }

    private void getAttributes(Request r) {
        Node node = inodes.get(r.inode());
        if (!node.known().isDirectory() || !lendsAttributes()) {
            answerAttributes(r, inodes.leasedAttributes(r.inode()));
            return;
        }
        LeasedDirectories.Lookup leased = leases.lendAttributes(r.inode());
        Entry entry = leased == null ? null : leased.entry();
        if (leased != null && entry != null) {
            Duration loan = names.lend(r, leased.loan());
            r.answerAttributes(node.saw(entry.attributes()), loan);
        } else {
            r.answerAttributes(inodes.attributes(r.inode()), r.isAboutRoot() ? UNLEASED_ROOT_CACHE : Duration.ZERO);
        }
    }

    private void answerAttributes(Request r, Attributes attributes) {
        files.refreshIfGrown(r, attributes);
        putAttributes(r, attributes);
    }

    private void putAttributes(Request r, Attributes attributes) {
        r.answerAttributes(attributes, attributeCache(attributes));
    }

    private void setAttributes(Request r) throws IOException {
        int which = r.nextInt();
        r.skip(4);
        long handle = r.nextLong();
        long size = r.nextLong();
        r.skip(8);
        long atime = r.nextLong();
        long mtime = r.nextLong();
        r.skip(8);
        int atimeNanos = r.nextInt();
        int mtimeNanos = r.nextInt();
        r.skip(4);
        int mode = r.nextInt();
        r.skip(4);
        int uid = r.nextInt();
        int gid = r.nextInt();
        Node node = inodes.pin(r);
        if ((which & Protocol.SET_HANDLE) != 0 && node.known().type() == FileType.FILE) {
            data.verifyCurrent(node.file().handle(handle));
        }
        Integer newMode = (which & Protocol.SET_MODE) == 0 ? null : (Integer) (mode & 07777);
        if ((which & Protocol.SET_KILL_SUIDGID) != 0) {
            int before = newMode == null ? node.known().mode() : newMode;
            newMode = Node.withoutPrivileges(before) == before ? newMode : (Integer) Node.withoutPrivileges(before);
        }
        boolean ofContents = (which & (Protocol.SET_SIZE | Protocol.SET_UID | Protocol.SET_GID)) != 0;
        if (ofContents && node.known().type() == FileType.FILE) {
            data.dropPrivileges(node, false, r.reply());
        }
        // A chown to the owner that the program has seen, as by rsync -a, must not take the entry from its stored owner.
        ShownOwners.Shown shown = r.shown(node.known());
        boolean keepsOwner = (which & Protocol.SET_UID) == 0 || (uid == shown.uid() && uid != node.known().uid());
        boolean keepsGroup = (which & Protocol.SET_GID) == 0 || (gid == shown.gid() && gid != node.known().gid());
        Attributes changed = data.set(node,
                new Mutation.SetAttr(mount, r.inode(), newMode, keepsOwner ? null : (Integer) r.users.stored(uid),
                        keepsGroup ? null : (Integer) r.groups.stored(gid),
                        (which & Protocol.SET_SIZE) == 0 ? null : (Long) size,
                        time(which, Protocol.SET_ATIME, Protocol.SET_ATIME_NOW, atime, atimeNanos),
                        time(which, Protocol.SET_MTIME, Protocol.SET_MTIME_NOW, mtime, mtimeNanos), null),
                r.reply());
        if ((which & Protocol.SET_SIZE) == 0) {
            answerAttributes(r, changed);
            return;
        }
        // The kernel blocks write-back during a truncation, so an invalidation could wait forever.
        putAttributes(r, changed);
    }

    private static Long time(int which, int set, int setNow, long seconds, int nanos) {
        if ((which & set) == 0) {
            return null;
        }
        long clamped = Math.clamp(seconds, -MAX_SECONDS, MAX_SECONDS);
        return (which & setNow) != 0
                ? Node.now()
                : clamped * 1_000_000_000L + (Math.abs(clamped) == MAX_SECONDS ? 0 : nanos);
    }
}
