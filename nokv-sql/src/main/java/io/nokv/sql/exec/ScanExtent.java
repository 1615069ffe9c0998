package io.nokv.sql.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyRanges.Longs;
import io.nokv.sql.exec.bounds.KeyRanges.Names;
import io.nokv.sql.expr.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The evaluated bounds of a scan in one mount. A region receives these values, because their expressions may depend on the user's rights.
 *
 * @param inodes the directories of entries, or the inodes of other rows
 * @param names the names in each directory
 * @param wanted the scan may skip other names
 */
public record ScanExtent(String mount, List<Longs> inodes, List<Names> names, EntryEdge.Window window, Names wanted) {
    /** The input of a scan in place of its own view and bounds. Only a scan whose view {@code isWhole} may be divided between threads. */
    public record Slice(NamespaceView view, List<ScanExtent> extents, boolean isWhole) {}

    /** Returns the extent of a scan whose view alone selects the rows. */
    public static ScanExtent ofView(String mount) {
        return new ScanExtent(mount, List.of(), List.of(), EntryEdge.Window.ALL, Names.ALL);
    }

    public List<RegionScans.Range> ranges() {
        return window.clip(inodes).stream().map(range -> new RegionScans.Range(range.from(), range.to())).toList();
    }

    public void write(ByteWriter out) {
        ValueCodec.writeText(out, mount);
        out.varint(inodes.size());
        inodes.forEach(range -> out.varint(range.from()).varint(range.to() - range.from()));
        out.varint(names.size());
        names.forEach(range -> write(out, range));
        write(out.signedVarint(window.firstParent()), window.from());
        write(out.signedVarint(window.lastParent()), window.to());
        write(out, wanted);
    }

    public static ScanExtent read(ByteReader in) {
        String mount = ValueCodec.readText(in);
        List<Longs> inodes = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            long from = in.varint();
            inodes.add(new Longs(from, from + in.varint()));
        }
        List<Names> names = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            names.add(readNames(in));
        }
        return new ScanExtent(mount, inodes, names,
                new EntryEdge.Window(in.signedVarint(), readName(in), in.signedVarint(), readName(in)), readNames(in));
    }

    private static void write(ByteWriter out, Names range) {
        write(out, range.from());
        write(out, range.to());
    }

    private static Names readNames(ByteReader in) {
        return new Names(readName(in), readName(in), null);
    }

    private static void write(ByteWriter out, @Nullable FileName name) {
        out.bytes(name == null ? Bytes.EMPTY : name.bytes());
    }

    private static @Nullable FileName readName(ByteReader in) {
        byte[] bytes = in.bytes();
        return bytes.length == 0 ? null : FileName.of(bytes);
    }
}
