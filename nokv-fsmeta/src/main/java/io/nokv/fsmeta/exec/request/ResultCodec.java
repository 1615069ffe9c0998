package io.nokv.fsmeta.exec.request;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.exec.support.Limits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The answers of a request as its R row keeps them, without the version of the commit, which is that of the row; and the
 * versions that a result gets when its transaction has committed.
 */
final class ResultCodec {
    private static final int ENTRY = 1;
    private static final int REPLACED = 2;
    private static final int INODE_REMOVED = 4;
    private static final int REFUSED = 8;
    /** A bit beside the code of the type. */
    private static final int HAS_FACTS = 64;
    private static final int HAS_CREATOR = 128;
    private static final int MAX_REFUSAL_BYTES = 1 << 16;
    private static final MutationResult NO_ENTRY = new MutationResult(0, null, null, false);

    private ResultCodec() {}

    static byte[] encode(List<MutationResult> results) {
        ByteWriter out = new ByteWriter(32 + 96 * results.size());
        out.varint(results.size());
        for (MutationResult r : results) {
            out.u8((r.entry() == null ? 0 : ENTRY) | (r.replaced() == null ? 0 : REPLACED)
                    | (r.inodeRemoved() ? INODE_REMOVED : 0)
                    | (r.refusal() == null ? 0 : REFUSED));
            if (r.entry() != null) {
                entry(out, r.entry());
            }
            if (r.replaced() != null) {
                entry(out, r.replaced());
            }
            if (r.refusal() != null) {
                text(out, r.refusal().reason().name());
                text(out, r.refusal().message());
            }
        }
        return out.toBytes();
    }

    /** Returns a lower bound of the encoded size of a result. */
    static int minBytes(MutationResult result) {
        return targetBytes(result.entry()) + targetBytes(result.replaced());
    }

    private static int targetBytes(Entry entry) {
        return entry == null || entry.attributes().type() != FileType.SYMLINK ? 0 : entry.attributes().target().length;
    }

    /** Encodes the rejection of a whole request: no results, then the reason and the message. */
    static byte[] encode(NamespaceException rejection) {
        ByteWriter out = new ByteWriter(128);
        out.varint(0);
        text(out, rejection.reason().name());
        text(out, String.valueOf(rejection.getMessage()));
        return out.toBytes();
    }

    private static void text(ByteWriter out, String text) {
        out.bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ByteReader in) {
        return new String(in.raw(in.varint(MAX_REFUSAL_BYTES)), StandardCharsets.UTF_8);
    }

    private static void entry(ByteWriter out, Entry e) {
        Attributes a = e.attributes();
        boolean hasCreator = !a.creator().equals(Creator.NONE);
        out.varint(e.parent()).bytes(e.name() == null ? new byte[0] : e.name().bytes());
        out.varint(a.inode())
                .u8(a.type().code() | (a.facts().isEmpty() ? 0 : HAS_FACTS) | (hasCreator ? HAS_CREATOR : 0))
                .varint(a.mode()).u32(a.uid())
                .u32(a.gid()).varint(a.linkCount())
                .varint(a.size()).varint(a.rdev()).u64(a.atimeNs()).u64(a.mtimeNs()).u64(a.ctimeNs()).u64(a.createdNs())
                .varint(a.version());
        if (a.type() == FileType.SYMLINK) {
            out.bytes(a.target());
        }
        if (!a.facts().isEmpty()) {
            a.facts().write(out, 0);
        }
        if (hasCreator) {
            a.creator().write(out);
        }
    }

    /** @throws NamespaceException the stored rejection, if the request was rejected */
    static List<MutationResult> decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int count = in.varint(NamespaceLimits.MAX_STEPS);
        if (count == 0) {
            throw new NamespaceException(Reason.valueOf(text(in)), text(in));
        }
        List<MutationResult> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int flags = in.u8();
            Entry entry = (flags & ENTRY) == 0 ? null : entry(in);
            Entry replaced = (flags & REPLACED) == 0 ? null : entry(in);
            MutationResult.Refusal refusal = (flags & REFUSED) == 0
                    ? null
                    : new MutationResult.Refusal(Reason.valueOf(text(in)), text(in));
            results.add(new MutationResult(0, entry, replaced, (flags & INODE_REMOVED) != 0, refusal));
        }
        in.end();
        return results;
    }

    private static Entry entry(ByteReader in) {
        long parent = in.varint();
        byte[] name = in.raw(in.varint(FileName.MAX_BYTES));
        long inode = in.varint();
        int code = in.u8();
        FileType type = FileType.ofCode(code & ~(HAS_FACTS | HAS_CREATOR));
        if (type == null) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "cannot repeat the response to a retried request: its stored result is damaged or from a "
                            + "newer release");
        }
        Attributes attributes = new Attributes(inode, type, in.varint(Limits.MAX_MODE), in.u32(), in.u32(), in.varint(),
                in.varint(), in.varint(), in.u64(), in.u64(), in.u64(), in.u64(), in.varint(),
                type == FileType.SYMLINK ? in.raw(in.varint(NamespaceLimits.MAX_TARGET_BYTES)) : null,
                (code & HAS_FACTS) == 0 ? SourceFacts.NONE : SourceFacts.read(in, 0),
                (code & HAS_CREATOR) == 0 ? Creator.NONE : Creator.read(in));
        return new Entry(parent, name.length == 0 ? null : FileName.of(name), attributes);
    }

    /** Returns a result without its entries, unless it is that of a directory or a refusal. */
    static MutationResult withoutFile(MutationResult result) {
        return result.entry() == null || result.entry().attributes().isDirectory() || result.refusal() != null
                ? result
                : NO_ENTRY;
    }

    /** The results of a transaction that committed at {@code version}: what it changed itself has that version. */
    static List<MutationResult> committed(List<MutationResult> results, long version) {
        List<MutationResult> out = new ArrayList<>(results.size());
        for (MutationResult r : results) {
            out.add(new MutationResult(version, at(r.entry(), version), at(r.replaced(), version), r.inodeRemoved(),
                    r.refusal()));
        }
        return out;
    }

    private static Entry at(Entry e, long version) {
        if (e == null || e.attributes().version() != 0) {
            return e;
        }
        Attributes a = e.attributes();
        return new Entry(e.parent(), e.name(),
                new Attributes(a.inode(), a.type(), a.mode(), a.uid(), a.gid(), a.linkCount(), a.size(), a.rdev(),
                        a.atimeNs(), a.mtimeNs(), a.ctimeNs(), a.createdNs(), version, a.target(), a.facts(),
                        a.creator()));
    }
}
