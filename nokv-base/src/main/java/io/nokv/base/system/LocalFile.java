package io.nokv.base.system;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.vfs.VfsFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An input or a temporary file outside of a database. It has a descriptor of its own and can be mapped. Its methods fail with IO_ERROR, and an
 * interrupt closes it.
 */
public final class LocalFile implements VfsFile {
    /** A shorter range is copied, because a mapping lasts until it is garbage-collected. */
    private static final int MIN_MAPPED_BYTES = 1 << 20;

    private interface Call<T> {
        T run() throws IOException;
    }

    private final String description;
    private final FileChannel channel;

    private LocalFile(String description, FileChannel channel) {
        this.description = description;
        this.channel = channel;
    }

    /** Opens a file for reading. */
    public static LocalFile open(Path path) throws IOException {
        return new LocalFile(path.toString(), FileChannel.open(path));
    }

    /** Returns a space without limits in the system's directory for temporary files. */
    public static TemporarySpace temporarySpace() {
        return temporarySpace(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** Returns a space without limits in a directory, which other users may share. */
    public static TemporarySpace temporarySpace(Path directory) {
        String description = "a temporary file in " + directory;
        return TemporarySpace.of(() -> new LocalFile(description, call("create", description,
                () -> FileChannel.open(Files.createTempFile(directory, "nokv-", ".tmp"), StandardOpenOption.READ,
                        StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE))));
    }

    private static <T> T call(String verb, String description, Call<T> call) {
        try {
            return call.run();
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot " + verb + " " + description + ": " + e, e);
        }
    }

    @Override
    public String path() {
        return description;
    }

    @Override
    public int read(long offset, ByteBuffer into) {
        return Math.max(0, call("read", description, () -> channel.read(into, offset)));
    }

    @Override
    public ByteBuffer map(long offset, int length) {
        return length < MIN_MAPPED_BYTES
                ? VfsFile.super.map(offset, length)
                : call("map", description, () -> channel.map(FileChannel.MapMode.READ_ONLY, offset, length));
    }

    @Override
    public int write(long offset, ByteBuffer from) {
        return call("write", description, () -> channel.write(from, offset));
    }

    @Override
    public void sync() {
        throw new UnsupportedOperationException(description + " cannot be synced");
    }

    @Override
    public void truncate(long size) {
        call("truncate", description, () -> channel.truncate(size));
    }

    @Override
    public void allocate(long size) {
        throw new UnsupportedOperationException(description + " cannot be preallocated");
    }

    @Override
    public long size() {
        return call("read the size of", description, channel::size);
    }

    @Override
    public void close() {
        call("close", description, () -> {
            channel.close();
            return channel;
        });
    }
}
