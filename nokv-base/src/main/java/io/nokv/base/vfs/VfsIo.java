package io.nokv.base.vfs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Whole reads and writes over a port that may be short. */
public final class VfsIo {
    private VfsIo() {}

    /** Fills {@code into} from {@code offset}; CORRUPTION when the file ends before. */
    public static void readFully(VfsFile file, long offset, ByteBuffer into) {
        long at = offset;
        while (into.hasRemaining()) {
            int n = file.read(at, into);
            if (n <= 0) {
                throw NokvException.corruption(file.path(), at,
                        "unexpected end of file: " + into.remaining() + " bytes are missing");
            }
            at += n;
        }
    }

    /** Writes all of {@code from} at {@code offset}. */
    public static void writeFully(VfsFile file, long offset, ByteBuffer from) {
        long at = offset;
        while (from.hasRemaining()) {
            int n = file.write(at, from);
            if (n <= 0) {
                throw NokvException.inFile(FailureCode.IO_ERROR,
                        file.path(), "write made no progress at offset " + at + "; check the disk");
            }
            at += n;
        }
    }

    /** Returns a stream of a file from its start. Closing the stream leaves the file open. */
    public static InputStream inputStream(VfsFile file) {
        return new InputStream() {
            private long position;

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                int count = file.read(position, ByteBuffer.wrap(into, offset, length));
                position += count;
                return count == 0 && length > 0 ? -1 : count;
            }

            @Override
            public int available() {
                return Math.clamp(file.size() - position, 0, Integer.MAX_VALUE);
            }
        };
    }

    /** The whole file. */
    public static byte[] readAll(Vfs vfs, String path) {
        try (VfsFile file = vfs.open(path, Vfs.Mode.READ)) {
            byte[] bytes = new byte[Math.toIntExact(file.size())];
            readFully(file, 0, ByteBuffer.wrap(bytes));
            return bytes;
        }
    }

    /**
     * A new file at {@code path}, in place of what an interrupted attempt may have left. Emptying that would not do: the operating
     * system may still have to tell somebody that writing it back failed.
     */
    public static VfsFile createAnew(Vfs vfs, String path) {
        if (vfs.exists(path)) {
            vfs.delete(path);
        }
        return vfs.open(path, Vfs.Mode.CREATE_NEW);
    }

    /** Replaces {@code path} atomically and durably: temporary file, sync, rename, directory sync. */
    public static void replace(Vfs vfs, String directory, String name, byte[] content) {
        String path = directory.isEmpty() ? name : directory + "/" + name;
        String temporary = path + ".tmp";
        try (VfsFile file = createAnew(vfs, temporary)) {
            writeFully(file, 0, ByteBuffer.wrap(content));
            file.sync();
        }
        vfs.rename(temporary, path);
        vfs.syncDir(directory);
    }
}
