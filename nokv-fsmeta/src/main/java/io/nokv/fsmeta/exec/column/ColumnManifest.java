package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The format of the file that lists the stored chunks and the writes that have outdated parts of them.
 *
 * <pre>
 * manifest = u32:format u64:stamp varint:oldestVersion varint:count mount* table u32:checksum
 * mount    = varint:number varint:count range* varint:count chunk*
 * </pre>
 */
final class ColumnManifest {
    static final String NAME = "MANIFEST";
    /** Change it whenever the manifest, the page files or the meaning of a column changes. The files of another format are deleted. */
    private static final int FORMAT = 0x4E4B4302;

    private record Mount(long number, TrackedRanges tracked, List<Chunk> chunks) {}

    private ColumnManifest() {}

    /** Returns the manifest of a cache that has had a chunk. */
    static byte[] encode(ColumnCache cache, long stamp) {
        List<Mount> mounts = new ArrayList<>();
        // In this order, because the table has the writes before the ranges claim them.
        for (MountChunks mount : cache.mounts()) {
            List<Chunk> all = mount.chunks.all();
            TrackedRanges tracked = WriteTracker.tracked(mount);
            List<Chunk> chunks = all.stream().filter(chunk -> chunk.isStored && !chunk.isDamaged()
                    && tracked.covers(chunk.from, chunk.to, Long.MAX_VALUE, chunk.version)).toList();
            if (!chunks.isEmpty()) {
                mounts.add(new Mount(mount.number, tracked, chunks));
            }
        }
        long oldest = mounts.stream().flatMap(mount -> mount.chunks.stream()).mapToLong(chunk -> chunk.version).min()
                .orElse(Long.MAX_VALUE);
        ByteWriter out = new ByteWriter().u32(FORMAT).u64(stamp).varint(oldest).varint(mounts.size());
        mounts.forEach(mount -> write(out, mount));
        cache.writes().versions.write(out, oldest);
        return out.u32(PageFile.checksum(out.array(), out.size())).finish();
    }

    private static void write(ByteWriter out, Mount mount) {
        out.varint(mount.number).varint(mount.tracked.ranges().size());
        mount.tracked.ranges()
                .forEach(range -> out.varint(range.from()).varint(range.to()).varint(range.since())
                        .varint(range.upTo()));
        out.varint(mount.chunks.size());
        for (Chunk chunk : mount.chunks) {
            out.varint(chunk.from).varint(chunk.to).varint(chunk.version).varint(chunk.fields)
                    .varint(chunk.pages.size());
            chunk.pages.forEach(page -> page.write(out));
        }
    }

    /**
     * Returns the stamp of a manifest.
     *
     * @throws NokvException if it is damaged or has another format
     */
    static long stampOf(byte[] manifest) {
        int length = manifest.length - Integer.BYTES;
        ByteReader in = new ByteReader(manifest);
        if (length < 0 || new ByteReader(manifest, length, Integer.BYTES).u32() != PageFile.checksum(manifest, length)
                || in.u32() != FORMAT) {
            throw NokvException.corruption(ColumnFiles.DIRECTORY + "/" + NAME, 0,
                    "checksum mismatch or unknown format");
        }
        return in.u64();
    }

    /** Puts the accepted chunks of a manifest that has passed {@link #stampOf} into a cache that is not in use yet. */
    static void restore(byte[] manifest, ColumnCache cache, Predicate<Chunk> accepts) {
        ByteReader in = new ByteReader(manifest);
        in.raw(Integer.BYTES + Long.BYTES);
        long oldest = in.varint();
        List<Mount> mounts = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            mounts.add(read(in, cache.nowNanos()));
        }
        if (!mounts.isEmpty()) {
            cache.startWrites().versions.read(in, oldest);
        }
        for (Mount mount : mounts) {
            MountChunks restored = cache.of(mount.number);
            restored.tracked.set(mount.tracked.withoutUpTo(oldest));
            restored.chunks = ChunkList.of(mount.chunks.stream().filter(accepts).toList());
        }
    }

    private static Mount read(ByteReader in, long nowNanos) {
        long number = in.varint();
        List<TrackedRanges.Range> ranges = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            ranges.add(new TrackedRanges.Range(in.varint(), in.varint(), in.varint(), in.varint()));
        }
        List<Chunk> chunks = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            chunks.add(new Chunk(in.varint(), in.varint(), in.varint(), in.varint(Integer.MAX_VALUE), readPages(in),
                    nowNanos));
        }
        return new Mount(number, new TrackedRanges(ranges), chunks);
    }

    private static List<CachedPage> readPages(ByteReader in) {
        List<CachedPage> pages = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            pages.add(new CachedPage(in));
        }
        return pages;
    }
}
