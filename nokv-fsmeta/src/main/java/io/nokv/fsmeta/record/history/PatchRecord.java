package io.nokv.fsmeta.record.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.ValueHeader;
import io.nokv.fsmeta.record.inode.ContentRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The head of a staged patch. Its batches are rows of their own.
 *
 * @param batches 0 once the patch is published. The version of the row is then that of the commit
 * @param staged the entries that the batches create
 * @param branch the version of a published branch, which precedes the commit, or 0
 */
public record PatchRecord(long directory, long attempt, int batches, Usage staged, long branch) {
    private static final int WITH_BRANCH = 2;
    public boolean isPublished() {
        return batches == 0;
    }

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.PATCH, branch == 0 ? ValueHeader.VERSION : WITH_BRANCH)
                .varint(directory)
                .u64(attempt).varint(batches).varint(staged.bytes()).varint(staged.inodes());
        return (branch == 0 ? out : out.varint(branch)).toBytes();
    }

    public static PatchRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.PATCH);
        PatchRecord head = new PatchRecord(in.varint(), in.u64(), in.varint(Integer.MAX_VALUE),
                new Usage(in.varint(), in.varint()), version >= WITH_BRANCH ? in.varint() : 0);
        ValueHeader.end(in, version, WITH_BRANCH);
        return head;
    }

    public static byte[] encodeEdits(List<PatchEdit> edits) {
        ByteWriter out = ValueHeader.write(RowKind.PATCH).varint(edits.size());
        for (PatchEdit edit : edits) {
            Integer uid = edit.uid();
            out.varint(edit.kind().number() - 1L).bytes(edit.path().getBytes(UTF_8))
                    .bytes(edit.target().getBytes(UTF_8))
                    .u32(edit.mode()).varint(uid == null ? 0 : Integer.toUnsignedLong(uid) + 1).u64(edit.mtimeNs())
                    .varint(edit.content().size()).bytes(ContentRecord.withExtentsOf(edit.content()).encode());
            if (hasGroupAndValue(edit.kind())) {
                out.u32(edit.gid()).bytes(edit.value());
            }
        }
        return out.toBytes();
    }

    public static List<PatchEdit> decodeEdits(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.PATCH);
        List<PatchEdit> edits = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            PatchEdit.Kind kind = PatchEdit.Kind.BY_NUMBER.get(in.varint(PatchEdit.Kind.BY_NUMBER.size() - 1));
            String path = in.utf8();
            String target = in.utf8();
            int mode = in.u32();
            long uid = in.varint();
            long mtimeNs = in.u64();
            long size = in.varint();
            ContentRecord content = ContentRecord.decode(in.bytes());
            edits.add(new PatchEdit(kind, path, target, mode, uid == 0 ? null : (int) (uid - 1), mtimeNs,
                    content.toContent(size, content.extents()), hasGroupAndValue(kind) ? in.u32() : 0,
                    hasGroupAndValue(kind) ? in.bytes() : new byte[0]));
        }
        ValueHeader.end(in, version);
        return edits;
    }

    private static boolean hasGroupAndValue(PatchEdit.Kind kind) {
        return kind.isOfAttributes() || kind.isOfJob();
    }
}
