package io.nokv.server.versioning;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.server.versioning.FolderRecord.Provenance;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The file format of a {@link FolderRecord}. The file contains its own inode number and mtime, and the inode number of its directory. A rename keeps all
 * three, and no copy does. The manual describes the format, which the Python package reads and writes too.
 */
final class StateFile {
    private static final String FORMAT = "nokv folder 3";
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int ITEM_BYTES = 3 + Short.BYTES + 8 * Long.BYTES;
    private static final int SETTLED = 1;
    private static final int HAS_DIGEST = 2;
    /** These lists give the stored numbers. */
    private static final List<FileType> TYPES = List.of(FileType.FILE, FileType.DIRECTORY, FileType.SYMLINK,
            Item.SPECIAL.type());
    private static final List<Item.Storage> STORAGES = List.of(Item.Storage.PUSHED, Item.Storage.OTHER_CHECKSUM,
            Item.Storage.NO_CHECKSUM, Item.Storage.UNAVAILABLE);

    private StateFile() {}

    /** Replaces a file durably. */
    static void write(Path file, FolderRecord record) throws IOException {
        Path partial = file.resolveSibling(FolderState.PREFIX + ".tmp");
        Files.deleteIfExists(partial);
        Files.createFile(partial, FolderWriter.permissions(0600));
        // Every file system can store an even second, and no later copy gets a time in the past.
        Files.setLastModifiedTime(partial, FileTime.from((Instant.now().getEpochSecond() & ~1L) - 2, TimeUnit.SECONDS));
        FileTime mtime = Files.getLastModifiedTime(partial);
        String binding = binding(partial);
        try (CheckedOutputStream checked = new CheckedOutputStream(
                Files.newOutputStream(partial, LinkOption.NOFOLLOW_LINKS), new CRC32());
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(checked, BUFFER_BYTES))) {
            out.writeUTF(FORMAT);
            out.writeLong(record.order.started());
            out.writeLong(record.order.deleted());
            out.writeLong(record.order.completed());
            out.writeUTF(binding);
            writeRecord(out, record);
            out.flush();
            out.writeLong(checked.getChecksum().getValue());
        }
        Files.setLastModifiedTime(partial, mtime);
        sync(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        sync(file.resolveSibling("."));
    }

    private static String binding(Path file) throws IOException {
        LocalTree.Status status = LocalTree.Status.of(file);
        return status.inode() + " " + status.mtimeNs() + " " + LocalTree.Status.of(file.resolveSibling(".")).inode();
    }

    static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static void writeRecord(DataOutputStream out, FolderRecord record) throws IOException {
        HistoryMark mark = Objects.requireNonNullElse(record.mark, new HistoryMark(0, 0));
        for (long number : new long[]{mark.writer(), mark.version(), record.databaseId, record.patchId,
                record.baseVersion, record.listedDirectory, record.listedVersion, record.folder.inode(),
                record.folder.birthNs()}) {
            out.writeLong(number);
        }
        out.writeUTF(record.provenance.name());
        out.writeBoolean(record.isPartial);
        out.writeBoolean(record.hasGaps);
        out.writeBoolean(record.isConfirmed);
        writePaths(out, record.mountPoints);
        writeItems(out, record.base);
        writeDelta(out, record.hashed);
        writeDelta(out, record.listed);
        FolderRecord.Intention intention = record.intention;
        out.writeBoolean(intention != null);
        if (intention != null) {
            writeDelta(out, intention.base());
            out.writeUTF(intention.label());
            out.writeLong(intention.attempt());
        }
    }

    private static void writeDelta(DataOutputStream out, TreeDelta delta) throws IOException {
        writeItems(out, delta.changed());
        writePaths(out, delta.removed());
    }

    private static void writePaths(DataOutputStream out, Set<String> paths) throws IOException {
        out.writeInt(paths.size());
        for (String path : paths) {
            out.writeUTF(path);
        }
    }

    private static void writeItems(DataOutputStream out, Map<String, Item> items) throws IOException {
        ByteBuffer fields = ByteBuffer.allocate(ITEM_BYTES);
        out.writeInt(items.size());
        for (Map.Entry<String, Item> entry : items.entrySet()) {
            Item item = entry.getValue();
            Digest digest = item.digest();
            fields.clear().put((byte) TYPES.indexOf(item.type()))
                    .put((byte) ((item.isSettled() ? SETTLED : 0) | (digest == null ? 0 : HAS_DIGEST)))
                    .putLong(item.size());
            digest = digest == null ? new Digest(0, 0, 0, 0) : digest;
            fields.putLong(digest.a()).putLong(digest.b()).putLong(digest.c()).putLong(digest.d())
                    .putShort((short) item.mode()).putLong(item.mtimeNs()).putLong(item.identity())
                    .putLong(item.stamp())
                    .put((byte) STORAGES.indexOf(item.storage()));
            out.writeUTF(entry.getKey());
            out.write(fields.array());
            if (item.type() == FileType.SYMLINK) {
                out.writeUTF(item.target());
            }
        }
    }

    /** Reads a file of this format, or of {@link LegacyState}'s. */
    static FolderRecord read(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(
                Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS), BUFFER_BYTES))) {
            return switch (hasValidChecksum(file) ? in.readUTF() : "") {
                case FORMAT -> readRecord(in, file);
                case LegacyState.FORMAT -> LegacyState.read(in, file);
                default -> throw unusable(file, null);
            };
        } catch (EOFException | UTFDataFormatException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw unusable(file, e);
        }
    }

    /** Returns the highest sequence numbers of the other bases beside a file. It reads only their headers. */
    static CommandOrder readOrderOfOthers(Path file) throws IOException {
        CommandOrder order = CommandOrder.NONE;
        Path directory = file.resolveSibling(".");
        if (Files.notExists(directory)) {
            return order;
        }
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, FolderState.PREFIX + "-*")) {
            for (Path other : all) {
                // The base of another user is private. That user's pulls count as edits of the folder.
                if (!other.endsWith(file.getFileName()) && Files.isReadable(other)) {
                    order = order.max(readOrder(other));
                }
            }
        }
        return order;
    }

    /** Returns the state in a directory whose command has ended last, or null. */
    static @Nullable Path findLast(Path directory) throws IOException {
        NavigableMap<Long, Path> byOrder = new TreeMap<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, FolderState.PREFIX + "-*")) {
                for (Path file : all) {
                    byOrder.put(readOrder(file).completed(), file);
                }
            }
        }
        return byOrder.isEmpty() ? null : byOrder.lastEntry().getValue();
    }

    private static CommandOrder readOrder(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS))) {
            if (!in.readUTF().equals(FORMAT)) {
                throw unusable(file, null);
            }
            return readOrder(in);
        } catch (EOFException | UTFDataFormatException e) {
            throw unusable(file, e);
        }
    }

    private static CommandOrder readOrder(DataInputStream in) throws IOException {
        return new CommandOrder(in.readLong(), in.readLong(), in.readLong());
    }

    private static FolderRecord readRecord(DataInputStream in, Path file) throws IOException {
        FolderRecord record = new FolderRecord();
        record.order = readOrder(in);
        boolean isCopy = !in.readUTF().equals(binding(file));
        HistoryMark mark = new HistoryMark(in.readLong(), in.readLong());
        record.mark = mark.version() == 0 ? null : mark;
        record.databaseId = in.readLong();
        record.patchId = in.readLong();
        record.baseVersion = in.readLong();
        record.listedDirectory = in.readLong();
        record.listedVersion = in.readLong();
        record.folder = new FolderIdentity(in.readLong(), in.readLong());
        record.provenance = Provenance.valueOf(in.readUTF());
        if (isCopy && record.provenance != Provenance.FROM_GIT) {
            record.provenance = ofCopy(file, file);
        }
        record.isPartial = in.readBoolean();
        record.hasGaps = in.readBoolean();
        record.isConfirmed = in.readBoolean() && record.provenance != Provenance.FROM_GIT;
        record.mountPoints.addAll(readPaths(in));
        record.base = readItems(in);
        record.hashed = readDelta(in);
        record.listed = readDelta(in);
        record.intention = in.readBoolean()
                ? new FolderRecord.Intention(readDelta(in), in.readUTF(), in.readLong())
                : null;
        return record;
    }

    /** @param wasPrivate a path that only its owner could read in the original. Git does not keep that mode */
    static Provenance ofCopy(Path file, Path wasPrivate) throws IOException {
        return (LocalTree.Status.of(wasPrivate).mode() & 0077) != 0 || GitRepository.tracks(file)
                ? Provenance.FROM_GIT
                : Provenance.COPIED;
    }

    private static TreeDelta readDelta(DataInputStream in) throws IOException {
        return new TreeDelta(readItems(in), readPaths(in));
    }

    static Set<String> readPaths(DataInputStream in) throws IOException {
        Set<String> paths = new TreeSet<>();
        for (int left = in.readInt(); left > 0; left--) {
            paths.add(in.readUTF());
        }
        return paths;
    }

    private static NavigableMap<String, Item> readItems(DataInputStream in) throws IOException {
        NavigableMap<String, Item> items = new TreeMap<>();
        ByteBuffer fields = ByteBuffer.allocate(ITEM_BYTES);
        for (int left = in.readInt(); left > 0; left--) {
            String path = in.readUTF();
            in.readFully(fields.clear().array());
            FileType type = TYPES.get(fields.get());
            int flags = fields.get();
            long size = fields.getLong();
            Digest digest = new Digest(fields.getLong(), fields.getLong(), fields.getLong(), fields.getLong());
            items.put(path, new Item(type, size, (flags & HAS_DIGEST) == 0 ? null : digest,
                    type == FileType.SYMLINK ? in.readUTF() : "", fields.getShort(), fields.getLong(), fields.getLong(),
                    fields.getLong(), (flags & SETTLED) != 0, STORAGES.get(fields.get())));
        }
        return items;
    }

    private static boolean hasValidChecksum(Path file) throws IOException {
        try (CheckedInputStream checked = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
            byte[] buffer = new byte[BUFFER_BYTES];
            DataInputStream in = new DataInputStream(checked);
            for (long left = Files.size(file) - Long.BYTES; left > 0; left -= buffer.length) {
                in.readFully(buffer, 0, (int) Math.min(left, buffer.length));
            }
            return checked.getChecksum().getValue() == in.readLong();
        }
    }

    private static IOException unusable(Path file, @Nullable Exception cause) {
        return new IOException(
                file + " is damaged, or was written by a later release; delete it to continue without a base", cause);
    }
}
