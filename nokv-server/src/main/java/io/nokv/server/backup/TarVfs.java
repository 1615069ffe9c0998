package io.nokv.server.backup;

import static io.nokv.server.backup.TarHeader.BLOCK_BYTES;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The files of a {@link BackupDirectory} as the members of one tar archive, which only grows. One new file at a time is written behind the block of
 * zeros that ends the archive; its rename puts the header in that block's place. So the archive is whole after a crash at any point, and one without
 * that block was cut off. Of two members with one name the later counts, as for {@code tar}. Reads are thread-safe; one thread writes.
 */
final class TarVfs implements Vfs {
    /** The first member is short: a longer file without any is no archive whose creation was interrupted. */
    private static final int MAX_BYTES_WITHOUT_MEMBER = 4 * BLOCK_BYTES;

    /** @param offset of its first byte in the archive */
    private record Member(long offset, long bytes) {}

    private final Vfs below;
    private final String archive;
    private final Clock clock;
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    /** Where the block that ends the archive is. */
    private long end;
    /** The file that is being written; null: none. */
    private Slice pending;

    /**
     * CORRUPTION naming the place when the archive is cut off or a header is damaged; INVALID_ARGUMENT when the file is something else.
     *
     * @param archive the file in {@code below}
     * @param clock for the times of new members; null when none are added
     */
    TarVfs(Vfs below, String archive, Clock clock) {
        this.below = below;
        this.archive = archive;
        this.clock = clock;
        try (VfsFile file = below.open(archive, Mode.READ)) {
            if (file.size() > 0) {
                scan(file);
            }
        }
    }

    private void scan(VfsFile file) {
        byte[] block = new byte[BLOCK_BYTES];
        String last = null;
        while (true) {
            if (end + BLOCK_BYTES > file.size()) {
                throw last == null
                        ? foreign()
                        : new NokvException(FailureCode.CORRUPTION,
                                archive + " is truncated after " + file.size() + " bytes, in or after the file " + last
                                        + "; use tar -x to extract the intact files into a directory");
            }
            VfsIo.readFully(file, end, ByteBuffer.wrap(block));
            if (TarHeader.isEnd(block)) {
                if (last == null && file.size() > MAX_BYTES_WITHOUT_MEMBER) {
                    throw foreign();
                }
                return;
            }
            TarHeader header = TarHeader.decode(block);
            if (header == null) {
                throw last == null
                        ? foreign()
                        : NokvException.corruption(archive, end, "the header after " + last + " is damaged");
            }
            if (header.regular()) {
                members.put(header.name(), new Member(end + BLOCK_BYTES, header.bytes()));
            }
            last = header.name();
            end += BLOCK_BYTES + padded(header.bytes());
        }
    }

    private NokvException foreign() {
        return NokvException.invalid(archive + " is not a tar archive, or its first header is damaged");
    }

    private static long padded(long bytes) {
        return Math.ceilDiv(bytes, BLOCK_BYTES) * BLOCK_BYTES;
    }

    private Member member(String path) {
        Member member = members.get(path);
        if (member == null) {
            throw new NokvException(FailureCode.FILE_NOT_FOUND, archive + " has no file " + path);
        }
        return member;
    }

    @Override
    public VfsFile open(String path, Mode mode) {
        if (mode == Mode.READ) {
            Member member = member(path);
            return new Slice(path, below.open(archive, Mode.READ), member.offset, member.bytes);
        }
        Invariant.check(mode == Mode.CREATE_NEW, "members of an archive are written once");
        VfsFile file = below.open(archive, Mode.READ_WRITE);
        try {
            // What an interrupted write has left goes.
            file.truncate(end + BLOCK_BYTES);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
        pending = new Slice(path, file, end + BLOCK_BYTES, 0);
        return pending;
    }

    /** Makes the file that was just written a member, durably. */
    @Override
    public void rename(String from, String to) {
        Invariant.check(pending != null && pending.path.equals(from), "only the newest file can be renamed");
        Member member = new Member(pending.offset, pending.bytes);
        if (member.bytes > TarHeader.MAX_BYTES
                || to.getBytes(StandardCharsets.UTF_8).length > TarHeader.MAX_NAME_BYTES) {
            throw NokvException.invalid(
                    to + " (" + member.bytes + " bytes) is too large for a tar archive; back up to a directory");
        }
        long next = member.offset + padded(member.bytes);
        long written = member.offset + member.bytes;
        try (VfsFile file = below.open(archive, Mode.READ_WRITE)) {
            VfsIo.writeFully(file, written, ByteBuffer.allocate((int) (next - written) + 2 * BLOCK_BYTES));
            file.sync();
            VfsIo.writeFully(file, end,
                    ByteBuffer.wrap(new TarHeader(to, member.bytes, true).encode(clock.wallMillis() / 1_000)));
            file.sync();
        }
        members.put(to, member);
        end = next;
        pending = null;
    }

    /** Gives up the file that was just written. */
    @Override
    public void delete(String path) {
        Invariant.check(pending != null && pending.path.equals(path), "members of an archive stay");
        pending = null;
    }

    @Override
    public List<String> list(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        return members.keySet().stream().filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length()).split("/", -1)[0]).distinct().sorted().toList();
    }

    @Override
    public boolean exists(String path) {
        return members.containsKey(path);
    }

    @Override
    public long size(String path) {
        return member(path).bytes;
    }

    /** Directories are the prefixes of members' names. */
    @Override
    public void makeDirectories(String path) {}

    /** Members are durable when they appear, and the archive's own name is with this. */
    @Override
    public void syncDir(String directory) {
        below.syncDir("");
    }

    @Override
    public void link(String from, String to) {
        throw new UnsupportedOperationException("tar backups do not support hard links");
    }

    @Override
    public AutoCloseable lock(String path) {
        throw new UnsupportedOperationException(
                "cannot lock a single file in a tar backup; the whole archive is locked before it is read");
    }

    @Override
    public long freeBytes() {
        return below.freeBytes();
    }

    /** A range of the archive as a file. */
    private final class Slice implements VfsFile {
        private final String path;
        private final VfsFile file;
        private final long offset;
        private long bytes;

        Slice(String path, VfsFile file, long offset, long bytes) {
            this.path = path;
            this.file = file;
            this.offset = offset;
            this.bytes = bytes;
        }

        @Override
        public String path() {
            return archive + ": " + path;
        }

        @Override
        public int read(long at, ByteBuffer into) {
            if (at >= bytes) {
                return 0;
            }
            int read = file.read(offset + at,
                    into.slice(into.position(), (int) Math.min(into.remaining(), bytes - at)));
            into.position(into.position() + read);
            return read;
        }

        @Override
        public int write(long at, ByteBuffer from) {
            int written = file.write(offset + at, from);
            bytes = Math.max(bytes, at + written);
            return written;
        }

        /** The rename syncs. */
        @Override
        public void sync() {}

        @Override
        public void truncate(long size) {
            throw new UnsupportedOperationException("cannot change the size of a file in a tar archive");
        }

        @Override
        public void allocate(long size) {
            throw new UnsupportedOperationException("cannot change the size of a file in a tar archive");
        }

        @Override
        public long size() {
            return bytes;
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
