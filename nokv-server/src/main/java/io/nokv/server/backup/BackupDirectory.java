package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.kv.backup.FormatStamp;
import io.nokv.kv.backup.SliceIndex;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.database.BackupCatalog;
import io.nokv.server.database.BorrowedFiles;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.EmptyDirectory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/** A directory with backups of one database, which share what they have in common; or the same files in one tar archive, or in a bucket. */
public final class BackupDirectory implements AutoCloseable {
    private static final String MARK = "nokv.backup";
    private static final byte[] FORMAT = "nokv backup 1\n".getBytes(StandardCharsets.UTF_8);
    private static final String PARTS = "parts";
    private static final String LOCK = "LOCK";
    private static final String UNFINISHED = ".tmp";
    private static final int CHUNK_BYTES = 4 << 20;

    private final Vfs files;
    private final String shown;

    /** Null when nothing may be changed. */
    private final AutoCloseable lock;

    private final DamageMarks marks;
    /** The parts that failed a read of this object. */
    private final Set<Part> unreadable = new HashSet<>();

    private boolean isRemote;
    private boolean trustsParts;
    private String unfinishedSuffix = UNFINISHED;

    private BackupDirectory(Vfs files, String shown, AutoCloseable lock) {
        this.files = files;
        this.shown = shown;
        this.lock = lock;
        this.marks = new DamageMarks(files);
    }

    /**
     * To add backups and to remove them. An empty directory, or one that does not exist, becomes one for backups. INVALID_ARGUMENT when it
     * has something else, LOCKED while another process does the same.
     *
     * @param shown the root of {@code files}, for people
     */
    public static BackupDirectory openOrCreate(Vfs files, String shown) {
        mark(files, shown);
        return new BackupDirectory(files, shown, lock(files, LOCK, shown));
    }

    /** Notes that the files are in a bucket, where each read is a request. */
    BackupDirectory inBucket() {
        isRemote = true;
        return trustingParts();
    }

    /** Lets a backup reuse a stored part without reading it, unless it is marked as damaged. */
    BackupDirectory trustingParts() {
        trustsParts = true;
        return this;
    }

    /** Makes a backup read every part that it reuses. Returns false if it already did. */
    boolean stopTrustingParts() {
        boolean didTrust = trustsParts;
        trustsParts = false;
        return didTrust;
    }

    /** Returns whether a directory has backups that include blobs, and so the bytes of all users. */
    public static boolean hasBlobs(Path directory) {
        return Files.exists(directory.resolve(MARK)) && Files.exists(directory.resolve(BlobArchive.ROOT));
    }

    /** Keeps a local directory out of a surrounding Git repository. */
    void hideFromGit() {
        if (!isRemote && isShareable() && !files.exists(".gitignore")) {
            VfsIo.replace(files, "", ".gitignore", "*\n".getBytes(StandardCharsets.UTF_8));
        }
    }

    BlobArchive blobs() {
        return new BlobArchive(files);
    }

    DamageMarks marks() {
        return marks;
    }

    /** Gives the unfinished parts names of their own, because another node may write the same part. An object in a bucket appears only when it is whole. */
    BackupDirectory asWriter(String id) {
        unfinishedSuffix = isRemote ? UNFINISHED : "." + id + UNFINISHED;
        return this;
    }

    /** Returns whether other processes can add parts. */
    boolean isShareable() {
        return !(files instanceof TarVfs);
    }

    void syncParts() {
        files.syncDir(PARTS);
    }

    /** Throws IO_ERROR unless all {@code parts} are listed. */
    void requireParts(List<Part> parts) {
        Set<String> stored = new HashSet<>(files.list(PARTS));
        for (Part part : parts) {
            if (!stored.contains(part.file())) {
                throw new NokvException(FailureCode.IO_ERROR, "a node has written " + path(part) + ", but it is not in "
                        + shown + "; check that all nodes see the same files there, and repeat the backup");
            }
        }
    }

    boolean isRemote() {
        return isRemote;
    }

    /** Whether {@code place} names an archive, and no directory. */
    public static boolean isArchive(Path place) {
        return place.toString().endsWith(".tar") && !Files.isDirectory(place);
    }

    /** {@link #openOrCreate(Vfs, String)} of a directory or of an archive; from an archive nothing can be removed. */
    public static BackupDirectory openOrCreate(Path place, Clock clock) {
        return isArchive(place)
                ? openOrCreateArchive(new RealVfs(place.toAbsolutePath().getParent()), place.getFileName().toString(),
                        clock, place.toString())
                : openOrCreate(directory(place), place.toString());
    }

    static BackupDirectory openOrCreateArchive(Vfs parent, String archive, Clock clock, String shown) {
        parent.makeDirectories("");
        // Locked before it is read: its end must stay where it is found.
        BackupDirectory locked = new BackupDirectory(parent, shown, lock(parent, archive, shown));
        try {
            TarVfs files = new TarVfs(parent, archive, clock);
            mark(files, shown);
            return new BackupDirectory(files, shown, locked.lock);
        } catch (RuntimeException e) {
            locked.close();
            throw e;
        }
    }

    /** {@link #open(Vfs, String)} of a directory or of an archive. CORRUPTION for an archive that is cut off. */
    public static BackupDirectory open(Path place) {
        if (!isArchive(place)) {
            return open(directory(place), place.toString());
        }
        if (!Files.exists(place)) {
            throw NokvException.invalid("there are no backups in " + place + ": no such file");
        }
        return open(new TarVfs(new RealVfs(place.toAbsolutePath().getParent()), place.getFileName().toString(), null),
                place.toString());
    }

    private static Vfs directory(Path place) {
        if (Files.isRegularFile(place)) {
            throw NokvException
                    .invalid(place + " is a regular file; a backup location must be a directory or a file named *.tar");
        }
        return new RealVfs(place);
    }

    private static void mark(Vfs files, String shown) {
        files.makeDirectories("");
        if (!files.exists(MARK)) {
            Optional<String> other = EmptyDirectory.firstForeignName(files, MARK);
            if (other.isPresent()) {
                throw NokvException.invalid(shown + " contains files that are not backups (such as " + other.get()
                        + "); specify an empty or new location");
            }
            VfsIo.replace(files, "", MARK, FORMAT);
        }
        checkMark(files, shown);
        files.makeDirectories(PARTS);
    }

    private static AutoCloseable lock(Vfs files, String path, String shown) {
        try {
            return files.lock(path);
        } catch (NokvException e) {
            throw e.code() != FailureCode.LOCKED
                    ? e
                    : new NokvException(FailureCode.LOCKED, "another backup to " + shown + " is in progress", e);
        }
    }

    /** To look at backups. INVALID_ARGUMENT when there are none. */
    public static BackupDirectory open(Vfs files, String shown) {
        checkMark(files, shown);
        return new BackupDirectory(files, shown, null);
    }

    private static void checkMark(Vfs files, String shown) {
        if (!files.exists(MARK)) {
            throw NokvException.invalid("there are no backups in " + shown + ": it lacks the file " + MARK
                    + ", which marks a backup location");
        }
        byte[] mark = VfsIo.readAll(files, MARK);
        if (!Arrays.equals(mark, FORMAT)) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "the backups in " + shown + " have a format that this release does not support: "
                            + new String(mark, StandardCharsets.UTF_8).strip());
        }
    }

    /** The names of all complete backups, oldest first. */
    public List<String> names() {
        return files.list("").stream().filter(this::isList)
                .map(name -> name.substring(0, name.length() - Backup.SUFFIX.length())).toList();
    }

    /** Returns false for other JSON files, such as a saved configuration. A renamed list counts, so that its parts are not deleted. */
    private boolean isList(String file) {
        return file.endsWith(Backup.SUFFIX) && (Backup.LIST_FILE.matcher(file).matches()
                || new String(VfsIo.readAll(files, file), StandardCharsets.UTF_8).startsWith(Backup.LIST_START));
    }

    /** @param name null for the newest. INVALID_ARGUMENT when there is none; CORRUPTION */
    public Backup find(String name) {
        List<String> names = names();
        if (names.isEmpty()) {
            throw NokvException.invalid(shown + " contains no complete backup");
        }
        if (name != null && !names.contains(name)) {
            throw NokvException.invalid("there is no backup " + name + " in " + shown + "; the newest is "
                    + names.getLast());
        }
        return read(name == null ? names.getLast() : name);
    }

    /** Reads the list of one of the {@link #names}. CORRUPTION if it is damaged. */
    public Backup read(String name) {
        Backup listed = Backup.decode(name, VfsIo.readAll(files, name + Backup.SUFFIX));
        int format = stampedFormat(listed);
        return format <= FormatStamp.LAST_UNSTATED_FORMAT
                ? listed
                : new Backup(name, listed.version(),
                        "nokv " + format + (listed.hasRows() ? RowBackups.LAYOUT_SUFFIX : ""),
                        listed.parts(), listed.origin(), listed.blobs());
    }

    /** Returns the origin of the newest self-contained backup that is accepted. It skips damaged lists, and those that are pruned meanwhile. */
    Optional<Backup.Origin> newestSelfContained(Predicate<Backup.Origin> isAccepted) {
        for (String name : names().reversed()) {
            try {
                Backup backup = read(name);
                if (backup.isSelfContained() && isAccepted.test(backup.origin())) {
                    return Optional.of(backup.origin());
                }
            } catch (NokvException e) {
                if (!BlobArchive.isDamage(e) && e.code() != FailureCode.UNSUPPORTED_VERSION) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the format in the {@link FormatStamp} that the command of an earlier release has copied, or an earlier format if there is none. */
    private int stampedFormat(Backup backup) {
        if (backup.origin() != null) {
            return FormatStamp.formatOf(backup.origin().fromVersion());
        }
        if (backup.hasRows()) {
            Part index = backup.parts().getLast();
            // A restore reports the damage.
            return verify(index, _ -> {}).isEmpty() ? SliceIndex.storageFormat(read(index)) : 0;
        }
        return backup.parts().stream().map(Part::name).filter(file -> file.startsWith(DatabaseCopy.REAL_CURRENT))
                .mapToInt(file -> Integer.parseInt(file.substring(DatabaseCopy.REAL_CURRENT.length()))).max().orElse(0);
    }

    /** Returns the origin of a backup, from its rows if its list has none or has recorded a stamp as its first version. */
    public Backup.Origin origin(Backup backup) {
        Backup.Origin listed = backup.origin();
        if (listed != null && stampedFormat(backup) <= FormatStamp.LAST_UNSTATED_FORMAT) {
            return listed;
        }
        try (BackupCatalog catalog = catalog(backup)) {
            if (listed != null) {
                return new Backup.Origin(listed.database(), catalog.restoreId(), catalog.oldestVersion(), listed.hold(),
                        listed.takenAtMillis(), listed.isScheduled(), listed.tiers(), catalog.sourceVersion());
            }
            return new Backup.Origin(catalog.database(), catalog.restoreId(), catalog.oldestVersion(), "", 0, false,
                    List.of(), catalog.sourceVersion());
        }
    }

    BackupCatalog catalog(Backup backup) {
        return backup.hasRows()
                ? BackupCatalog.of(new RowBackups(this).reader(backup))
                : BackupCatalog.of(borrow(backup, DataDirectory.ENGINE), backup.layout());
    }

    /** The last step before the list of a backup is written. */
    public interface Describer {
        /** Returns the origin of a backup whose parts are all stored. */
        Backup.Origin describe(Backup draft);

        /** Stores the blobs of the backup durably. It is called before {@link #describe}. */
        default List<IncludedBlobs> includeBlobs(Backup draft) {
            return List.of();
        }
    }

    /**
     * What adding a backup did.
     *
     * @param newParts how many parts no earlier backup had
     * @param directBytes the new bytes that the nodes of a cluster have written themselves
     */
    public record Added(Backup backup, int newParts, long newBytes, long directBytes) {}

    /**
     * Adds a backup of the database. It reuses the parts of earlier and interrupted backups, and fetches the missing and damaged ones again, which also
     * repairs the backups that share them.
     *
     * @param fetched hears of bytes as they come, and may wait
     */
    public Added add(DatabaseCopy copy, Clock clock, LongConsumer fetched, Describer describer) {
        int newParts = 0;
        long newBytes = 0;
        List<Part> parts = new ArrayList<>();
        for (DatabaseCopy.File file : copy.files()) {
            Part part = Part.of(file);
            parts.add(part);
            if (has(part)) {
                // The caller may want to cancel.
                fetched.accept(0);
            } else {
                fetch(copy, file, part, fetched);
                newParts++;
                newBytes += part.bytes();
            }
        }
        return new Added(complete(copy.version(), copy.layout(), parts, clock, describer), newParts, newBytes, 0);
    }

    /** Writes the list of a backup whose parts are all there. */
    Backup complete(long version, String layout, List<Part> parts, Clock clock, Describer describer) {
        files.syncDir(PARTS);
        List<String> before = names();
        long millis = clock.wallMillis();
        while (!before.isEmpty() && Backup.nameOf(Instant.ofEpochMilli(millis)).compareTo(before.getLast()) <= 0) {
            // The clock was set back, or this was fast.
            millis = read(before.getLast()).created().toEpochMilli() + 1;
        }
        Backup draft = new Backup(Backup.nameOf(Instant.ofEpochMilli(millis)), version, layout, parts, null);
        List<IncludedBlobs> blobs = describer.includeBlobs(draft);
        Backup backup = new Backup(draft.name(), version, layout, parts, describer.describe(draft), blobs);
        VfsIo.replace(files, "", backup.name() + Backup.SUFFIX, backup.encode());
        return backup;
    }

    /** Stores a part, unless an intact copy is there. Returns whether it wrote. */
    boolean write(Part part, byte[] content) {
        if (has(part)) {
            return false;
        }
        try (VfsFile out = VfsIo.createAnew(files, path(part) + unfinishedSuffix)) {
            VfsIo.writeFully(out, 0, ByteBuffer.wrap(content));
            out.sync();
        }
        files.rename(path(part) + unfinishedSuffix, path(part));
        unreadable.remove(part);
        marks.remove(part);
        return true;
    }

    /** Returns the content of a small part. CORRUPTION if it is missing or damaged. */
    byte[] read(Part part) {
        ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(part.bytes()));
        if (!files.exists(path(part)) || files.size(path(part)) != part.bytes()
                || checksum(part, content::put) != part.checksum()) {
            unreadable.add(part);
            throw missingOrDamaged(part);
        }
        return content.array();
    }

    /** Throws CORRUPTION unless a backup can reuse the part. */
    void require(Part part) {
        if (!has(part)) {
            throw missingOrDamaged(part);
        }
    }

    private static NokvException missingOrDamaged(Part part) {
        return new NokvException(FailureCode.CORRUPTION, "backup file " + path(part) + " is missing or damaged");
    }

    /** Replaces a file that belongs to no backup, after all parts are durable. */
    void writeNote(String name, byte[] content) {
        files.syncDir(PARTS);
        VfsIo.replace(files, "", name, content);
    }

    /** Returns null if there is no such file. */
    byte[] readNote(String name) {
        return files.exists(name) ? VfsIo.readAll(files, name) : null;
    }

    /** Deletes a note, except from an archive. */
    void discardNote(String name) {
        if (!(files instanceof TarVfs) && files.exists(name)) {
            files.delete(name);
        }
    }

    private static String path(Part part) {
        return PARTS + "/" + part.file();
    }

    private boolean has(Part part) {
        if (unreadable.contains(part) || !files.exists(path(part)) || files.size(path(part)) != part.bytes()) {
            return false;
        }
        if ((!trustsParts || marks.contains(part)) && checksum(part, _ -> {}) != part.checksum()) {
            return false;
        }
        marks.remove(part);
        return true;
    }

    private void fetch(DatabaseCopy copy, DatabaseCopy.File file, Part part, LongConsumer fetched) {
        String path = path(part);
        CRC32C checksum = new CRC32C();
        long[] at = {0};
        try (VfsFile out = VfsIo.createAnew(files, path + UNFINISHED)) {
            copy.read(file, chunk -> {
                int bytes = chunk.remaining();
                checksum.update(chunk.duplicate());
                VfsIo.writeFully(out, at[0], chunk);
                at[0] += bytes;
                fetched.accept(bytes);
            });
            out.sync();
        }
        if (at[0] != part.bytes() || (int) checksum.getValue() != part.checksum()) {
            files.delete(path + UNFINISHED);
            throw new NokvException(FailureCode.CORRUPTION,
                    "database file " + part.name() + " is damaged: it has " + at[0] + " bytes with checksum "
                            + Part.hex((int) checksum.getValue()) + ", expected " + part.bytes()
                            + " bytes with checksum " + Part.hex(part.checksum()));
        }
        files.rename(path + UNFINISHED, path);
        marks.remove(part);
    }

    /** Reads every byte of a backup. Returns a sentence about each part that is not as it was written, which names it. */
    public List<String> verify(Backup backup) {
        return backup.parts().stream().flatMap(part -> verify(part, _ -> {}).stream()).toList();
    }

    /**
     * Reads every byte of a part, and describes its damage, if any.
     *
     * @param read receives the size of each piece that is read, and may wait or fail
     */
    Optional<String> verify(Part part, LongConsumer read) {
        String path = path(part);
        if (!files.exists(path)) {
            return Optional.of(path + " is missing");
        }
        long bytes = files.size(path);
        if (bytes != part.bytes()) {
            return Optional.of(path + " has " + bytes + " bytes, expected " + part.bytes());
        }
        return checksum(part, chunk -> read.accept(chunk.remaining())) == part.checksum()
                ? Optional.empty()
                : Optional.of(path + " is damaged: its checksum does not match");
    }

    /** What {@code next} takes piece by piece; each buffer is lent. */
    private interface Sink {
        void accept(ByteBuffer chunk);
    }

    /** Of what {@code next} was given: the whole part. */
    private int checksum(Part part, Sink next) {
        CRC32C checksum = new CRC32C();
        try (VfsFile in = files.open(path(part), Vfs.Mode.READ)) {
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, part.bytes()));
            for (long at = 0; at < part.bytes(); at += chunk.limit()) {
                VfsIo.readFully(in, at, chunk.clear().limit((int) Math.min(chunk.capacity(), part.bytes() - at)));
                checksum.update(chunk.flip());
                next.accept(chunk.rewind());
            }
        }
        return (int) checksum.getValue();
    }

    /** The files of the store in {@code directory}, where they lie. */
    BorrowedFiles borrow(Backup backup, String directory) {
        Map<String, String> paths = new HashMap<>();
        backup.storeFiles().forEach((name, part) -> paths.put(directory + "/" + name, path(part)));
        return new BorrowedFiles(files, paths);
    }

    /** Writes the files of the store into {@code directory} of {@code target}, durably. CORRUPTION naming the part. */
    void copyStore(Backup backup, Vfs target, String directory) {
        target.makeDirectories(directory);
        for (Map.Entry<String, Part> file : backup.storeFiles().entrySet()) {
            Part part = file.getValue();
            try (VfsFile out = target.open(directory + "/" + file.getKey(), Vfs.Mode.CREATE_NEW)) {
                long[] at = {0};
                int checksum = checksum(part, chunk -> {
                    int bytes = chunk.remaining();
                    VfsIo.writeFully(out, at[0], chunk);
                    at[0] += bytes;
                });
                if (checksum != part.checksum()) {
                    throw new NokvException(FailureCode.CORRUPTION,
                            path(part) + " is damaged: its checksum does not match");
                }
                out.sync();
            }
        }
        target.syncDir(directory);
    }

    /** Removes the lists of backups. Their parts stay until {@link #removeUnusedParts}. */
    void remove(List<String> old) {
        old.forEach(name -> files.delete(name + Backup.SUFFIX));
        files.syncDir("");
    }

    /** Removes the parts and blobs that no backup has. It fails before it removes any if a list is unreadable. */
    void removeUnusedParts() {
        Set<String> needed = new HashSet<>();
        Set<Part> blobIndex = new HashSet<>();
        for (String name : names()) {
            Backup backup = read(name);
            backup.parts().forEach(part -> needed.add(part.file()));
            backup.blobs().forEach(mount -> blobIndex.addAll(mount.index()));
        }
        // An interrupted backup cannot be resumed without its parts.
        discardNote(RowBackups.PROGRESS);
        files.list(PARTS).stream().filter(name -> !needed.contains(name))
                .forEach(name -> files.delete(PARTS + "/" + name));
        marks.retain(needed);
        blobs().retain(blobIndex);
    }

    @Override
    public void close() {
        if (lock != null) {
            try {
                lock.close();
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new NokvException(FailureCode.IO_ERROR,
                        shown + ": cannot release the lock on the backup location", e);
            }
        }
    }
}
