package io.nokv.load.directory;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.load.posix.FileStatus;
import org.jspecify.annotations.Nullable;

/** The first name of each hard-linked file whose other names an import has yet to find. Beyond a limit, they are in a temporary file. Not thread-safe. */
final class FirstNames implements AutoCloseable {
    private static final long CACHE_BYTES = 64 << 20;

    /** The values are the number of names that may still come, and the path. */
    private final SpillMap byFile;

    FirstNames(TemporarySpace scratch) {
        byFile = new SpillMap(scratch, CACHE_BYTES);
    }

    private static byte[] key(ImportOptions.FileId file) {
        return new ByteWriter().varint(file.device()).u64(file.inode()).u64(file.birthNs()).toBytes();
    }

    /** Returns the path of an earlier name of the same file, or null if this name is the first. */
    byte @Nullable [] add(byte[] path, FileStatus file) {
        byte[] key = key(ImportOptions.FileId.of(file));
        byte[] known = byFile.get(key);
        ByteReader in = known == null ? null : new ByteReader(known);
        long remaining = (in == null ? file.linkCount() : in.varint()) - 1;
        byte[] first = in == null ? null : in.rest();
        if (remaining == 0) {
            byFile.remove(key);
        } else {
            byFile.put(key, new ByteWriter().varint(remaining).raw(first == null ? path : first).toBytes());
        }
        return first;
    }

    /** Returns whether some, but not all, names of a file have been added. */
    boolean has(ImportOptions.FileId file) {
        return byFile.get(key(file)) != null;
    }

    void remove(FileStatus file) {
        byFile.remove(key(ImportOptions.FileId.of(file)));
    }

    @Override
    public void close() {
        byFile.close();
    }
}
