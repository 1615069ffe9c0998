package io.nokv.gateway.fuse;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A file system whose root is hidden from the user. It shows read-only placeholders for the ancestors of the granted directories, and forwards all other
 * requests. The placeholders have only the names in the granted paths. Thread-safe.
 */
final class GrantedTree implements KernelMount.FileSystem {
    /** The inode of the first placeholder. The numbers below {@link Namespace#ROOT_INODE} belong to no stored inode. */
    static final long ROOT = 2;
    private static final int MODE = 0555;
    private static final int FIRST_COOKIE = 3;

    /** A hidden ancestor. Its collections change only in the constructor of the tree. */
    private static final class Placeholder {
        final long inode;
        /** The absolute path, with a final slash. */
        final byte[] prefix;
        final Set<FileName> names = new TreeSet<>();
        /** The children that are placeholders too. The other names are those of granted directories. */
        final Map<FileName, Placeholder> hidden = new HashMap<>();

        Placeholder(long inode, byte[] prefix) {
            this.inode = inode;
            this.prefix = prefix;
        }
    }

    private final Namespace namespace;
    private final String mount;
    private final NamespaceFiles files;
    private final Capacity capacity;
    private final LongConsumer addRoot;
    private final List<Placeholder> placeholders = new ArrayList<>();
    private final long createdNs = Node.now();

    /** @param addRoot starts to watch a granted directory, unless it is watched already */
    GrantedTree(Namespace namespace, String mount, FuseMount.Grants grants, NamespaceFiles files, Capacity capacity,
            LongConsumer addRoot) {
        this.namespace = namespace;
        this.mount = mount;
        this.files = files;
        this.capacity = capacity;
        this.addRoot = addRoot;
        byte[] prefix = {'/'};
        for (FileName name : grants.root()) {
            prefix = prefixOf(prefix, name);
        }
        newPlaceholder(prefix);
        grants.directories().stream().sorted(Comparator.comparingInt(List::size)).forEach(this::add);
    }

    private static byte[] prefixOf(byte[] parent, FileName name) {
        return Bytes.concat(Bytes.concat(parent, name.bytes()), new byte[]{'/'});
    }

    private Placeholder newPlaceholder(byte[] prefix) {
        placeholders.add(new Placeholder(ROOT + placeholders.size(), prefix));
        return placeholders.getLast();
    }

    /** Adds a granted path, unless it is below a shorter one. */
    private void add(List<FileName> path) {
        Placeholder at = placeholders.getFirst();
        for (FileName name : path.subList(0, path.size() - 1)) {
            if (at.names.add(name)) {
                at.hidden.put(name, newPlaceholder(prefixOf(at.prefix, name)));
            }
            Placeholder child = at.hidden.get(name);
            if (child == null) {
                return;
            }
            at = child;
        }
        at.names.add(path.getLast());
    }

    @Override
    public int listingFlags() {
        return files.listingFlags();
    }

    @Override
    public void limitInodes(KernelMount kernel) {
        files.limitInodes(kernel);
    }

    @Override
    public boolean answer(Request r) throws IOException {
        long index = r.inode() - ROOT;
        if (index < 0 || index >= placeholders.size() || !Protocol.hasReply(r.opcode())) {
            return files.answer(r);
        }
        Placeholder directory = placeholders.get((int) index);
        switch (r.opcode()) {
            case Protocol.LOOKUP -> lookup(r, directory, r.nextName());
            case Protocol.GETATTR -> r.answerAttributes(attributes(directory), Request.ATTRIBUTE_CACHE);
            case Protocol.OPENDIR -> r.answer().putLong(0).putLong(0);
            case Protocol.READDIR, Protocol.READDIRPLUS -> list(r, directory);
            case Protocol.GETXATTR -> {
                r.skip(8);
                throw Xattrs.missing(Xattrs.nextName(r));
            }
            case Protocol.LISTXATTR -> Xattrs.putNames(r, List.of());
            case Protocol.STATFS -> capacity.answer(r, grantedDirectories());
            default -> {
                if (r.isChange()) {
                    throw new Errno.Refusal(Errno.EACCES);
                }
                return files.answer(r);
            }
        }
        return true;
    }

    private Attributes attributes(Placeholder directory) {
        return new Attributes(directory.inode, FileType.DIRECTORY, MODE, 0, 0, 2L + directory.names.size(), 0, 0,
                createdNs, createdNs, createdNs, createdNs, 0, null);
    }

    /** Returns the directory that has a name now, or null if it is missing or hidden. */
    private @Nullable Attributes find(Placeholder parent, FileName name) {
        try {
            Attributes found = namespace.lookupPath(mount, Bytes.concat(parent.prefix, name.bytes()), false, 0)
                    .attributes();
            return found.isDirectory() ? found : null;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private void lookup(Request r, Placeholder parent, FileName name) {
        Placeholder hidden = parent.hidden.get(name);
        if (hidden != null) {
            r.answerEntry(attributes(hidden), Request.ATTRIBUTE_CACHE, Request.ATTRIBUTE_CACHE);
            return;
        }
        Attributes found = find(parent, name);
        if (found == null) {
            // A job must not take a revoked directory for a missing one.
            throw new Errno.Refusal(parent.names.contains(name) ? Errno.EACCES : Errno.ENOENT);
        }
        addRoot.accept(found.inode());
        files.answerEntry(r, new Entry(parent.inode, name, found));
    }

    private void list(Request r, Placeholder directory) {
        r.skip(8);
        long offset = r.nextLong();
        int size = r.nextInt();
        boolean plus = r.opcode() == Protocol.READDIRPLUS;
        ByteBuffer out = r.answer();
        out.limit(out.position() + size);
        if ((offset == 0 && !Listing.putDots(out, directory.inode, 1, ".", plus))
                || (offset <= 1 && !Listing.putDots(out, directory.inode, 2, "..", plus))) {
            return;
        }
        long cookie = FIRST_COOKIE;
        for (FileName name : directory.names) {
            if (cookie > offset) {
                if (!Listing.fits(out, name.bytes().length, plus)) {
                    return;
                }
                Placeholder hidden = directory.hidden.get(name);
                Attributes child = hidden == null ? find(directory, name) : attributes(hidden);
                if (child != null) {
                    out.put(new byte[plus ? Request.ENTRY_BYTES : 0]); // The kernel looks the name up itself.
                    Listing.putItem(out, child.inode(), cookie, FileType.DIRECTORY, name.bytes());
                }
            }
            cookie++;
        }
    }

    private List<Long> grantedDirectories() {
        return placeholders.stream()
                .flatMap(parent -> parent.names.stream().filter(name -> !parent.hidden.containsKey(name))
                        .map(name -> find(parent, name)))
                .filter(Objects::nonNull).map(Attributes::inode).toList();
    }
}
