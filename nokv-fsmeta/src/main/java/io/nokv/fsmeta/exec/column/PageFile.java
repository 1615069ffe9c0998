package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.PackedColumn;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the file of one page. A reader loads only the sections that it needs. The lengths and checksums are stored in the manifest
 * instead of the file, so that a foreign or outdated file fails them like a damaged one. Immutable.
 *
 * <pre>
 * file = head column* nameOffsets names
 * head = i32:groups i32:linked i32:subdirectories i64:group* i32:start* u16:linked* u16:subdirectory* texts
 * </pre>
 */
final class PageFile {
    private static final int HEAD = 0;
    private static final int FIRST_COLUMN = 1;
    private static final int NAME_OFFSETS = FIRST_COLUMN + FieldMasks.FIELD_COUNT;
    private static final int NAMES = NAME_OFFSETS + 1;
    private static final int SECTIONS = NAMES + 1;
    private static final int BLOCK_BYTES = 4_096;

    final long number;
    /** The start of each section, followed by the size of the file. The section of an absent column is empty. */
    private final int[] offsets = new int[SECTIONS + 1];
    private final int[] checksums = new int[SECTIONS];

    private PageFile(long number) {
        this.number = number;
    }

    /** Describes a file that consists of the result of {@link #encode}. */
    PageFile(long number, byte[][] sections) {
        this(number);
        for (int i = 0; i < SECTIONS; i++) {
            offsets[i + 1] = offsets[i] + sections[i].length;
            checksums[i] = checksum(sections[i], sections[i].length);
        }
    }

    static PageFile read(ByteReader in) {
        PageFile file = new PageFile(in.varint());
        for (int i = 0; i < SECTIONS; i++) {
            int length = in.varint(Integer.MAX_VALUE);
            file.offsets[i + 1] = file.offsets[i] + length;
            file.checksums[i] = length == 0 ? 0 : in.u32();
        }
        return file;
    }

    void write(ByteWriter out) {
        out.varint(number);
        for (int i = 0; i < SECTIONS; i++) {
            out.varint(offsets[i + 1] - offsets[i]);
            if (offsets[i + 1] > offsets[i]) {
                out.u32(checksums[i]);
            }
        }
    }

    /** Returns the space that the file occupies in whole blocks. */
    long diskBytes() {
        return Math.ceilDiv(offsets[SECTIONS], BLOCK_BYTES) * (long) BLOCK_BYTES;
    }

    static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Returns the sections of a page that has its names. */
    static byte[][] encode(ColumnPage page) {
        byte[][] sections = new byte[SECTIONS][];
        sections[HEAD] = new byte[Integer.BYTES * (3 + page.starts.length) + Long.BYTES * page.groups.length
                + Character.BYTES * (page.linked.length + page.subdirectories.length) + page.texts().length];
        ByteBuffer head = buffer(sections[HEAD]).putInt(page.groups.length).putInt(page.linked.length)
                .putInt(page.subdirectories.length);
        head.asLongBuffer().put(page.groups);
        skip(head, Long.BYTES * page.groups.length).asIntBuffer().put(page.starts);
        skip(head, Integer.BYTES * page.starts.length).asCharBuffer().put(page.linked).put(page.subdirectories);
        head.put(head.limit() - page.texts().length, page.texts());
        @Nullable
        PackedColumn[] columns = page.columns();
        for (int i = 0; i < columns.length; i++) {
            PackedColumn column = columns[i];
            sections[FIRST_COLUMN + i] = column == null ? Bytes.EMPTY : column.encode();
        }
        sections[NAME_OFFSETS] = new byte[Integer.BYTES * page.nameOffsets().length];
        buffer(sections[NAME_OFFSETS]).asIntBuffer().put(page.nameOffsets());
        sections[NAMES] = page.names();
        return sections;
    }

    /**
     * Returns the page with the given fields, and with its names if requested.
     *
     * @param loaded the part of the page that is already in memory, which the result includes
     * @throws NokvException if the file is damaged or cannot be read
     */
    ColumnPage load(VfsFile file, @Nullable ColumnPage loaded, int fields, boolean withNames) {
        ColumnPage page = loaded != null ? loaded : head(buffer(section(file, HEAD)));
        @Nullable
        PackedColumn[] columns = page.columns();
        for (int i = 0; i < columns.length; i++) {
            if (columns[i] == null && FieldMasks.has(fields, i)) {
                columns[i] = PackedColumn.decode(section(file, FIRST_COLUMN + i));
            }
        }
        page = page.withColumns(columns);
        if (!withNames || page.hasNames()) {
            return page;
        }
        int[] nameOffsets = new int[page.rows() + 1];
        buffer(section(file, NAME_OFFSETS)).asIntBuffer().get(nameOffsets);
        return page.withNames(new ColumnPage.Names(section(file, NAMES), nameOffsets));
    }

    private static ColumnPage head(ByteBuffer in) {
        long[] groups = new long[in.getInt()];
        int[] starts = new int[groups.length + 1];
        char[] linked = new char[in.getInt()];
        char[] subdirectories = new char[in.getInt()];
        in.asLongBuffer().get(groups);
        skip(in, Long.BYTES * groups.length).asIntBuffer().get(starts);
        skip(in, Integer.BYTES * starts.length).asCharBuffer().get(linked).get(subdirectories);
        byte[] texts = new byte[skip(in, Character.BYTES * (linked.length + subdirectories.length)).remaining()];
        in.get(texts);
        return new ColumnPage(groups, starts, linked, subdirectories, texts, new PackedColumn[FieldMasks.FIELD_COUNT],
                null);
    }

    private byte[] section(VfsFile file, int index) {
        byte[] bytes = new byte[offsets[index + 1] - offsets[index]];
        VfsIo.readFully(file, offsets[index], ByteBuffer.wrap(bytes));
        if (checksum(bytes, bytes.length) != checksums[index]) {
            throw NokvException.corruption(file.path(), offsets[index], "checksum mismatch");
        }
        return bytes;
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static ByteBuffer skip(ByteBuffer buffer, int bytes) {
        return buffer.position(buffer.position() + bytes);
    }
}
