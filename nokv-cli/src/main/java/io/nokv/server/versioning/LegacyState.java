package io.nokv.server.versioning;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.Moves;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The conversion of the state of release 0.6.0, which is a directory with a file for each dataset. */
final class LegacyState {
    static final String FORMAT = "nokv folder 1";
    static final String DIRECTORY = ".nokv";
    static final String PREFIX = "base-";
    private static final Pattern FILE = Pattern.compile(PREFIX + "[0-9a-f]{32}");
    private static final Pattern LOCAL_STAMP = Pattern.compile("(-?\\d+) (\\d+) (-?\\d+) (-?\\d+) (.+)",
            Pattern.DOTALL);
    /** The original was renamed just after it was written. A copy that keeps the mtime has a later ctime. */
    private static final long MAX_WRITE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private LegacyState() {}

    /** Moves the states from {@code legacy} to {@code directory}, and deletes {@code legacy} if that empties it. */
    static void convert(Path legacy, Path directory) throws IOException {
        Path lockFile = legacy.resolve("lock");
        if (!Files.isDirectory(legacy, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(legacy)) {
            files = all.filter(file -> FILE.matcher(file.getFileName().toString()).matches()).toList();
        }
        boolean isInFolder = !legacy.equals(directory);
        if (files.isEmpty() && !isInFolder) {
            return;
        }
        try (FolderLock _ = FolderLock.acquire(lockFile)) {
            for (Path file : files) {
                Path converted = directory
                        .resolve(FolderState.PREFIX + "-" + file.getFileName().toString().substring(PREFIX.length()));
                FolderRecord record = StateFile.read(file);
                // The earlier release may have run since a conversion. Git may also have brought an old state back.
                if (record.provenance != FolderRecord.Provenance.FROM_GIT || Files.notExists(converted)) {
                    StateFile.write(converted, record);
                }
                Files.delete(file);
            }
            Files.deleteIfExists(legacy.resolve("base.tmp"));
        }
        if (isInFolder) {
            deleteDirectory(legacy);
        }
    }

    /** Deletes the downloads in a folder's {@code .nokv}, and the directory unless it has other files. */
    static void deleteDirectory(Path legacy) throws IOException {
        if (Files.isDirectory(legacy, LinkOption.NOFOLLOW_LINKS)) {
            DownloadDirectory.delete(legacy.resolve("downloads"));
            try {
                Files.delete(legacy);
            } catch (DirectoryNotEmptyException _) {
                // In a home directory, it also has the user's settings.
            }
        }
    }

    /** Reads the rest of a file after its format. */
    static FolderRecord read(DataInputStream in, Path file) throws IOException {
        FolderRecord record = new FolderRecord();
        in.readUTF(); // The name of the folder's drafts.
        record.folder = new FolderIdentity(0, LocalTree.Status.of(file).mtimeNs());
        record.databaseId = in.readLong();
        record.base = readItems(in);
        if (in.readBoolean()) {
            String label = in.readUTF();
            in.skipNBytes(2L * Long.BYTES); // The draft and its version.
            record.intention = new FolderRecord.Intention(TreeDelta.between(record.base, readItems(in), Item::areSame),
                    label, 0);
        }
        for (int left = in.readInt(); left > 0; left--) {
            Matcher stamp = LOCAL_STAMP.matcher(in.readUTF());
            Digest digest = Digest.ofChecksum(Content.SHA256_PREFIX + in.readUTF());
            if (stamp.matches()) {
                LocalTree.Status status = new LocalTree.Status(0, Long.parseLong(stamp.group(2)),
                        Long.parseLong(stamp.group(3)), Long.parseLong(stamp.group(4)), Long.parseLong(stamp.group(1)),
                        0);
                record.hashed.changed().put(stamp.group(5),
                        Item.of(FileType.FILE, status.size(), "", 0, 0).withStamp(status.inode(), status.stamp(), true)
                                .withDigest(digest));
            }
        }
        record.mountPoints.addAll(StateFile.readPaths(in));
        record.provenance = isOriginal(file, record)
                ? FolderRecord.Provenance.OWN
                : StateFile.ofCopy(file, file.resolveSibling("."));
        return record;
    }

    /** Returns whether a state was written in its folder. A local file with a recorded stamp proves that. Otherwise the state's own mode and times must show it. */
    private static boolean isOriginal(Path file, FolderRecord record) throws IOException {
        Path directory = file.resolveSibling(".").toRealPath();
        if (GitRepository.tracks(file) && (LocalTree.Status.of(directory).mode() & 0077) != 0) {
            return false;
        } else if (!directory.endsWith(DIRECTORY)) {
            return true;
        }
        boolean hasOwnInodes = record.hashed.changed().isEmpty();
        for (Map.Entry<String, Item> hashed : record.hashed.changed().entrySet()) {
            Path local = directory.resolveSibling(hashed.getKey());
            if (Files.isRegularFile(local)) {
                LocalTree.Status found = LocalTree.Status.of(local);
                if (found.stamp() == hashed.getValue().stamp()) {
                    return true;
                }
                hasOwnInodes |= found.inode() == hashed.getValue().identity();
            }
        }
        LocalTree.Status status = LocalTree.Status.of(file);
        return hasOwnInodes && (LocalTree.Status.of(directory).mode() & 0077) == 0
                && status.birthNs() <= status.mtimeNs() && status.ctimeNs() - status.mtimeNs() < MAX_WRITE_NANOS;
    }

    private static NavigableMap<String, Item> readItems(DataInputStream in) throws IOException {
        NavigableMap<String, Item> items = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            String path = in.readUTF();
            FileType type = FileType.valueOf(in.readUTF());
            long size = in.readLong();
            int mode = in.readBoolean() ? 0755 : 0644;
            String text = in.readUTF();
            items.put(path, type == FileType.FILE
                    ? Item.of(type, size, "", mode, 0).withDigest(Digest.ofChecksum(Content.SHA256_PREFIX + text))
                    : Item.of(type, 0, text, mode, 0));
        }
        return items;
    }
}
