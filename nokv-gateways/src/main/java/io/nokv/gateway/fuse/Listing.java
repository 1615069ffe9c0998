package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.ListingCookies;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Pieces of a directory as getdents(2) wants them. The place behind "." is 1, behind ".." 2, and behind an entry its cookie. */
final class Listing {
    private static final int CACHED_COOKIES = 1 << 16;
    private static final int ITEM_BYTES = 24;

    private final Namespace namespace;
    private final String mount;
    private final Inodes inodes;
    private final LeasedDirectories leases;
    private final ListingCookies cookies;
    private final AtomicLong handles = new AtomicLong();

    Listing(Namespace namespace, String mount, Inodes inodes, LeasedDirectories leases) {
        this.leases = leases;
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
        this.cookies = new ListingCookies(namespace, mount, CACHED_COOKIES);
    }

    /** A handle that no other listing has. */
    long open() {
        return handles.incrementAndGet();
    }

    /** Puts what follows {@code offset}, with {@code plus} as answers to LOOKUP too, as far as there is room. */
    void put(ByteBuffer out, long directory, long handle, long offset, boolean plus, Duration nameCache, Request r) {
        Node node = inodes.get(directory);
        if (offset == 0 && !putDots(out, directory, 1, ".", plus)
                || offset <= 1 && !putDots(out, directory, 2, "..", plus)
                || offset >= ListingCookies.FIRST && node.isEnd(handle, offset) || node.isRemoved()) {
            return;
        }
        int most = Math.clamp(out.remaining() / (align(ITEM_BYTES + 1) + (plus ? Request.ENTRY_BYTES : 0)), 1,
                Namespace.MAX_PAGE);
        try {
            FileName after = offset < ListingCookies.FIRST ? null : cookies.name(directory, offset);
            if (after == null && offset >= ListingCookies.FIRST) {
                throw new Errno.Refusal(Errno.EINVAL);
            }
            node.endsAt(handle, plus
                    ? putPlus(out, directory, namespace.readDirPlus(mount, directory, after, most, 0), nameCache, r)
                    : putNames(out, directory, names(directory, after, most)));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            inodes.requireAccess(directory); // Otherwise another client has removed the directory, so it is empty.
        }
    }

    private NamePage names(long directory, @Nullable FileName after, int limit) {
        NamePage leased = leases.list(directory, after, limit);
        return leased != null ? leased : namespace.readDir(mount, directory, after, limit, 0);
    }

    /** The cookie of the last entry of the directory, when that was put; else 0. */
    private long putNames(ByteBuffer out, long directory, NamePage page) {
        List<NamePage.Item> items = page.items();
        long cookie = 0;
        for (NamePage.Item item : items) {
            byte[] name = item.name().bytes();
            if (!fits(out, name.length, false)) {
                return 0;
            }
            cookie = cookies.cookie(directory, item.name());
            putItem(out, item.inode(), cookie, item.type(), name);
        }
        return page.next() == null ? cookie : 0;
    }

    /** As {@link #putNames}. */
    private long putPlus(ByteBuffer out, long directory, DirPage page, Duration nameCache, Request r) {
        long[] siblings = page.entries().stream().mapToLong(Entry::inode).toArray();
        long cookie = 0;
        for (Entry entry : page.entries()) {
            byte[] name = entry.name().bytes();
            if (!fits(out, name.length, true)) {
                return 0;
            }
            Attributes attributes = inodes.remember(entry);
            Node node = inodes.get(entry.inode());
            node.swapSiblings(siblings);
            boolean isWithheld = node.hasGrownUnderReaders();
            if (isWithheld) {
                inodes.forget(entry.inode(), 1); // The kernel counts no lookup for an entry without attributes.
            } else {
                r.reply().ifAbandoned(() -> inodes.forget(entry.inode(), 1));
            }
            r.putEntry(out, isWithheld ? null : attributes, nameCache);
            cookie = cookies.cookie(directory, entry.name());
            putItem(out, entry.inode(), cookie, attributes.type(), name);
        }
        return page.next() == null ? cookie : 0;
    }

    /** Returns whether there is room for an entry, with {@code plus} including its attributes. */
    static boolean fits(ByteBuffer out, int nameBytes, boolean plus) {
        return out.remaining() >= align(ITEM_BYTES + nameBytes) + (plus ? Request.ENTRY_BYTES : 0);
    }

    static boolean putDots(ByteBuffer out, long directory, long cookie, String name, boolean plus) {
        if (!fits(out, name.length(), plus)) {
            return false;
        }
        if (plus) {
            out.put(new byte[Request.ENTRY_BYTES]);
        }
        putItem(out, directory, cookie, FileType.DIRECTORY, name.getBytes(StandardCharsets.US_ASCII));
        return true;
    }

    static void putItem(ByteBuffer out, long inode, long cookie, FileType type, byte[] name) {
        out.putLong(inode).putLong(cookie).putInt(name.length).putInt(Request.typeBits(type) >> 12).put(name);
        out.put(new byte[align(name.length) - name.length]);
    }

    private static int align(int bytes) {
        return bytes + 7 & ~7;
    }
}
