package io.nokv.fsmeta.record.journal;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.Cause;
import io.nokv.fsmeta.api.JournalEntry.Kind;
import io.nokv.fsmeta.api.JournalEntry.Place;
import io.nokv.fsmeta.api.JournalEntry.State;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import io.nokv.fsmeta.record.inode.InodeBody;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive changes of a journal in one row, and the builder of such a row. Not thread-safe.
 *
 * <pre>
 * change = varint:version-previous varint:id-version u8:kind u8:cause u8:parts varint:inode [bytes:user] [place] [place] [state] [state] [details]
 *          [signed:sizeDelta varint:0 | varint:1+treeBytes] [bytes:principal]; a page before data format 5 lacks these two parts
 * place  = varint:0 | varint:1+shared bytes:rest (of the previous path), then varint:0 (the previous directories) | varint:1+count varint:directory*
 * state  = {@link InodeBody} varint:links signed:version [signed:mtime signed:ctime] [varint:0 | varint:1+count xattr*] [4 x bytes]
 * </pre>
 */
public final class JournalPage {
    /** The value of a state's kept version, which is otherwise unused, if the creator follows the body. */
    private static final long CREATOR_FOLLOWS = 1;
    /** The positions in these lists are stored. */
    private static final List<Kind> KINDS = List.of(Kind.CREATE, Kind.UPDATE, Kind.RENAME, Kind.DELETE,
            Kind.CREATE_USER, Kind.ALTER_USER, Kind.DROP_USER, Kind.GRANT, Kind.REVOKE, Kind.SET_QUOTA, Kind.DROP_QUOTA,
            Kind.CREATE_SNAPSHOT, Kind.DROP_SNAPSHOT, Kind.GAP);
    private static final List<Cause> CAUSES = List.of(Cause.NONE, Cause.LINK, Cause.EXCHANGE, Cause.TRASH,
            Cause.RESTORE, Cause.CLONE);
    private static final int USER = 1;
    private static final int PLACE = 2;
    private static final int OLD_PLACE = 4;
    private static final int BEFORE = 8;
    private static final int AFTER = 16;
    private static final int DETAILS = 32;
    private static final int SIZES = 64;
    private static final int PRINCIPAL = 128;

    private final ByteWriter out = ValueHeader.write(RowKind.JOURNAL);
    /** The last values that were written or read. The next ones are stored relative to them. */
    private long version;
    private String user = "";
    private String principal = "";
    private byte[] path = Bytes.EMPTY;
    private List<Long> directories = List.of();

    public int bytes() {
        return out.size();
    }

    public byte[] encode() {
        return out.toBytes();
    }

    public void add(JournalEntry e) {
        boolean hasUser = !e.user().equals(user);
        boolean hasPrincipal = !e.principal().equals(principal);
        Long sizeDelta = e.sizeDelta();
        Long treeBytes = e.treeBytes();
        out.varint(e.version() - version).varint(e.id() - e.version()).u8(KINDS.indexOf(e.kind()))
                .u8(CAUSES.indexOf(e.cause()))
                .u8((hasUser ? USER : 0) | (e.place() == null ? 0 : PLACE) | (e.oldPlace() == null ? 0 : OLD_PLACE)
                        | (e.before() == null ? 0 : BEFORE) | (e.after() == null ? 0 : AFTER)
                        | (e.details().isEmpty() ? 0 : DETAILS) | (sizeDelta == null ? 0 : SIZES)
                        | (hasPrincipal ? PRINCIPAL : 0))
                .varint(e.inode());
        version = e.version();
        user = e.user();
        if (hasUser) {
            write(user);
        }
        write(e.place());
        write(e.oldPlace());
        write(e.before());
        write(e.after());
        if (!e.details().isEmpty()) {
            out.varint(e.details().size());
            e.details().forEach((name, value) -> {
                write(name);
                write(value);
            });
        }
        if (sizeDelta != null) {
            out.signedVarint(sizeDelta).varint(treeBytes == null ? 0 : treeBytes + 1);
        }
        if (hasPrincipal) {
            principal = e.principal();
            write(principal);
        }
    }

    private void write(String text) {
        out.bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private void write(@Nullable Place place) {
        if (place == null) {
            return;
        }
        byte[] next = place.path();
        if (next == null) {
            out.varint(0);
        } else {
            int mismatch = Arrays.mismatch(path, next);
            int shared = mismatch < 0 ? next.length : mismatch;
            out.varint(1 + shared).varint(next.length - shared).raw(next, shared, next.length - shared);
            path = next;
        }
        if (place.directories().equals(directories)) {
            out.varint(0);
        } else {
            directories = place.directories();
            out.varint(1 + directories.size());
            directories.forEach(directory -> out.varint(Inodes.group(directory)));
        }
    }

    private void write(@Nullable State state) {
        if (state == null) {
            return;
        }
        Attributes a = state.attributes();
        List<Xattr> xattrs = state.xattrs();
        boolean hasCreator = !a.creator().equals(Creator.NONE);
        boolean hasXattrs = xattrs == null || !xattrs.isEmpty();
        boolean hasContent = !state.location().isEmpty() || !state.checksum().isEmpty();
        new InodeBody(a.type(), a.mode(), a.uid(), a.gid(), a.size(), a.rdev(), a.atimeNs(), a.mtimeNs(), a.ctimeNs(),
                a.createdNs(), a.target(), hasXattrs, hasContent, SourceFacts.NONE, hasCreator ? CREATOR_FOLLOWS : 0)
                .write(out);
        if (hasCreator) {
            a.creator().write(out);
        }
        out.varint(a.linkCount()).signedVarint(version - a.version());
        if (a.isDirectory()) {
            out.signedVarint(a.mtimeNs() - a.createdNs()).signedVarint(a.ctimeNs() - a.createdNs());
        }
        if (xattrs == null) {
            out.varint(0);
        } else if (hasXattrs) {
            out.varint(1 + xattrs.size());
            xattrs.forEach(xattr -> out.bytes(xattr.name().bytes()).bytes(xattr.value()));
        }
        if (hasContent) {
            List.of(state.location(), state.versionId(), state.etag(), state.checksum()).forEach(this::write);
        }
    }

    public static List<JournalEntry> decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        ValueHeader.read(in, RowKind.JOURNAL);
        JournalPage previous = new JournalPage();
        List<JournalEntry> entries = new ArrayList<>();
        try {
            do {
                entries.add(previous.read(in));
            } while (in.remaining() > 0);
        } catch (NamespaceException e) {
            throw new NokvException(FailureCode.CORRUPTION, "a page of a journal is damaged: " + e.getMessage(), e);
        }
        return entries;
    }

    private JournalEntry read(ByteReader in) {
        version += in.varint();
        long id = version + in.varint();
        Kind kind = KINDS.get(in.varint(KINDS.size() - 1));
        Cause cause = CAUSES.get(in.varint(CAUSES.size() - 1));
        int parts = in.u8();
        long inode = in.varint();
        user = (parts & USER) == 0 ? user : in.utf8();
        JournalEntry entry = new JournalEntry(id, version, kind, cause, user, inode,
                (parts & PLACE) == 0 ? null : readPlace(in),
                (parts & OLD_PLACE) == 0 ? null : readPlace(in), (parts & BEFORE) == 0 ? null : readState(in, inode),
                (parts & AFTER) == 0 ? null : readState(in, inode),
                (parts & DETAILS) == 0 ? Map.of() : readDetails(in));
        Long sizeDelta = (parts & SIZES) == 0 ? null : in.signedVarint();
        long tree = sizeDelta == null ? 0 : in.varint();
        principal = (parts & PRINCIPAL) == 0 ? principal : in.utf8();
        return entry.with(principal, sizeDelta, tree == 0 ? null : tree - 1);
    }

    private Place readPlace(ByteReader in) {
        int shared = in.varint(path.length + 1) - 1;
        if (shared >= 0) {
            path = Bytes.concat(Arrays.copyOf(path, shared), in.bytes());
        }
        int count = in.varint(in.remaining()) - 1;
        if (count >= 0) {
            directories = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                directories.add(Inodes.directory(in.varint()));
            }
        }
        return new Place(shared < 0 ? null : path, directories);
    }

    private State readState(ByteReader in, long inode) {
        InodeBody b = InodeBody.read(in);
        Creator creator = b.keptVersion() == CREATOR_FOLLOWS ? Creator.read(in) : Creator.NONE;
        long links = in.varint();
        long changedAt = version - in.signedVarint();
        Attributes attributes = new Attributes(inode, b.type(), b.mode(), b.uid(), b.gid(), links, b.size(), b.rdev(),
                b.atimeNs(), b.isDirectory() ? b.createdNs() + in.signedVarint() : b.mtimeNs(),
                b.isDirectory() ? b.createdNs() + in.signedVarint() : b.ctimeNs(), b.createdNs(), changedAt, b.target(),
                SourceFacts.NONE, creator);
        List<Xattr> xattrs = b.hasXattrs() ? readXattrs(in) : List.of();
        return b.hasContent()
                ? new State(attributes, xattrs, in.utf8(), in.utf8(), in.utf8(), in.utf8())
                : new State(attributes, xattrs, "", "", "", "");
    }

    private static @Nullable List<Xattr> readXattrs(ByteReader in) {
        int count = in.varint(in.remaining()) - 1;
        List<Xattr> xattrs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            xattrs.add(new Xattr(XattrName.of(in.bytes()), in.bytes()));
        }
        return count < 0 ? null : xattrs;
    }

    private static Map<String, String> readDetails(ByteReader in) {
        Map<String, String> details = new TreeMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            details.put(in.utf8(), in.utf8());
        }
        return details;
    }
}
