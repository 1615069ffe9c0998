package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.server.blobs.BlobBytes;
import io.nokv.server.blobs.BlobSet;
import io.nokv.server.blobs.BlobTasks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The blobs that the backups of a location share. Each is a file {@code blobs/XX/ID}, with its bytes and then a CRC32C of its id and bytes. The files in
 * {@code blobs/index} are sequences of ids. A file appears only when it is complete. Several threads can read and write different blobs.
 */
final class BlobArchive {
    static final String ROOT = "blobs";
    private static final String INDEX = ROOT + "/index";
    private static final String UNFINISHED = ".tmp";
    /** The suffix of the empty file with which a verification marks a damaged blob. */
    private static final String DAMAGED = ".damaged";

    private final Vfs files;

    BlobArchive(Vfs files) {
        this.files = files;
    }

    /** Returns how many threads can write at once. */
    int threads() {
        return files instanceof TarVfs ? 1 : BlobTasks.THREADS;
    }

    private static String path(BlobId blob) {
        return ROOT + "/" + BlobStore.name(blob);
    }

    private List<String> directories() {
        return files.list("").contains(ROOT)
                ? files.list(ROOT).stream().filter(name -> name.matches("[0-9a-f]{2}|index")).toList()
                : List.of();
    }

    /** Returns the blobs that a backup can reuse. A tar file takes no marks, so its blobs are read. */
    BlobSet reusable() {
        BlobSet found = new BlobSet();
        for (String shard : directories()) {
            Set<String> names = Set.copyOf(files.list(ROOT + "/" + shard));
            for (String name : names) {
                BlobId blob = BlobStore.parse(shard + "/" + name);
                if (blob != null && (files instanceof TarVfs ? verify(blob) >= 0 : !names.contains(name + DAMAGED))) {
                    found.add(blob);
                }
            }
        }
        return found;
    }

    /** Returns the blobs of a backup that pass a test, or null if its index is damaged. */
    @Nullable
    BlobSet select(Backup backup, Predicate<BlobId> test) {
        BlobSet selected = new BlobSet();
        return allMatch(backup, blob -> {
            if (test.test(blob)) {
                selected.add(blob);
            }
            return true;
        }) ? selected : null;
    }

    /** Returns whether the index of a backup is intact, and all its blobs pass a test. */
    boolean allMatch(Backup backup, Predicate<BlobId> test) {
        try {
            return backup.blobs().stream().flatMap(mount -> mount.index().stream())
                    .allMatch(part -> readIndex(part).stream().allMatch(test));
        } catch (NokvException e) {
            if (!isDamage(e)) {
                throw e;
            }
            return false;
        }
    }

    private static CRC32C checksumOf(BlobId blob) {
        CRC32C checksum = new CRC32C();
        checksum.update(blob.bytes());
        return checksum;
    }

    void write(BlobId blob, BlobBytes bytes) {
        String path = path(blob);
        files.makeDirectories(path.substring(0, path.lastIndexOf('/')));
        CRC32C checksum = checksumOf(blob);
        VfsFile out = VfsIo.createAnew(files, path + UNFINISHED);
        try (out) {
            long[] at = {0};
            bytes.read(chunk -> {
                checksum.update(chunk);
                VfsIo.writeFully(out, at[0], ByteBuffer.wrap(chunk));
                at[0] += chunk.length;
            });
            VfsIo.writeFully(out, at[0], ByteBuffer.allocate(Integer.BYTES).putInt(0, (int) checksum.getValue()));
            out.sync();
        } catch (RuntimeException e) {
            try {
                files.delete(path + UNFINISHED);
            } catch (NokvException notDeleted) {
                e.addSuppressed(notDeleted);
            }
            throw e;
        }
        files.rename(path + UNFINISHED, path);
        if (files.exists(path + DAMAGED)) {
            files.delete(path + DAMAGED);
        }
    }

    /** Makes all names durable, including those of an interrupted backup. */
    void sync() {
        List<String> directories = directories();
        directories.forEach(name -> files.syncDir(ROOT + "/" + name));
        if (!directories.isEmpty()) {
            files.syncDir(ROOT);
            files.syncDir("");
        }
    }

    /** @throws NokvException FILE_NOT_FOUND if the blob is missing */
    BlobBytes open(BlobId blob) {
        return new Archived(files, blob, Math.max(0, files.size(path(blob)) - Integer.BYTES));
    }

    private record Archived(Vfs files, BlobId blob, long size) implements BlobBytes {
        @Override
        public void read(Consumer<byte[]> next) {
            CRC32C checksum = checksumOf(blob);
            ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES);
            try (VfsFile in = files.open(path(blob), Vfs.Mode.READ)) {
                for (long at = 0; at < size; at += CHUNK_BYTES) {
                    byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, size - at)];
                    VfsIo.readFully(in, at, ByteBuffer.wrap(chunk));
                    checksum.update(chunk);
                    next.accept(chunk);
                }
                VfsIo.readFully(in, size, stored);
            }
            if (stored.getInt(0) != (int) checksum.getValue()) {
                throw new NokvException(FailureCode.CORRUPTION,
                        path(blob) + " is damaged: its checksum does not match");
            }
        }
    }

    static boolean isDamage(NokvException failure) {
        return failure.code() == FailureCode.CORRUPTION || failure.code() == FailureCode.FILE_NOT_FOUND;
    }

    /** Reads a blob. Returns its size, or -1 if it is missing or damaged. */
    long verify(BlobId blob) {
        try {
            BlobBytes bytes = open(blob);
            bytes.read(_ -> {});
            return bytes.size();
        } catch (NokvException e) {
            if (!isDamage(e)) {
                throw e;
            }
            return -1;
        }
    }

    /** Makes the next backup copy the blob again. */
    void markDamaged(BlobId blob) {
        if (files.exists(path(blob))) {
            VfsIo.replace(files, "", path(blob) + DAMAGED, new byte[0]);
        }
    }

    /** Stores a list of blobs, unless an intact copy is there. */
    Part writeIndex(List<BlobId> blobs) {
        ByteBuffer content = ByteBuffer.allocate(blobs.size() * BlobId.BYTES);
        blobs.forEach(blob -> content.put(blob.bytes()));
        Part part = Part.ofContent(content.array(), ".ids");
        if (!Arrays.equals(content.array(), indexBytes(part))) {
            files.makeDirectories(INDEX);
            VfsIo.replace(files, INDEX, part.file(), content.array());
        }
        return part;
    }

    private byte[] indexBytes(Part part) {
        String path = INDEX + "/" + part.file();
        return files.exists(path) ? VfsIo.readAll(files, path) : new byte[0];
    }

    /** @throws NokvException CORRUPTION if the file is missing or damaged */
    List<BlobId> readIndex(Part part) {
        byte[] content = indexBytes(part);
        if (!Part.ofContent(content, ".ids").equals(part)) {
            throw new NokvException(FailureCode.CORRUPTION, INDEX + "/" + part.file() + " is missing or damaged");
        }
        List<BlobId> blobs = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(content); in.hasRemaining();) {
            blobs.add(new BlobId(in.getLong(), in.getLong()));
        }
        return blobs;
    }

    /** Deletes all but these index files and their blobs. It deletes nothing if one is unreadable. The location must be locked. */
    void retain(Set<Part> index) {
        BlobSet needed = new BlobSet();
        index.forEach(part -> readIndex(part).forEach(needed::add));
        Set<String> neededIndex = index.stream().map(Part::file).collect(Collectors.toSet());
        for (String directory : directories()) {
            for (String name : files.list(ROOT + "/" + directory)) {
                BlobId blob = BlobStore.parse(directory + "/" + name.replace(DAMAGED, ""));
                if (blob == null ? !neededIndex.contains(name) : !needed.contains(blob)) {
                    files.delete(ROOT + "/" + directory + "/" + name);
                }
            }
        }
    }
}
