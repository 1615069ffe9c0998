package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The search for the stored names that hard-linked files have outside the target: in the enclosing source, and in the other sources of this host. An import has
 * no identity map, so the search reads their stored entries. It does so at most once, and only if a file whose names have changed also has a name outside the
 * source. Not thread-safe.
 */
final class OutsideNames implements AutoCloseable {
    /** The limit on the stored names of one file that are checked in the source. One that still exists is enough. */
    private static final int MAX_NAMES = 64;

    /** A stored name, in the form of {@link PathEntry#linkTo}, and its inode in the namespace. */
    private record Name(String path, long inode) {}

    /** The real paths of the other targets, by their inodes. Null until the first changed name needs them. */
    private @Nullable Map<Long, byte[]> targets;
    private final String host;
    private final TreeEdits edits;
    private final LocalEntries entries;
    private final Posix posix;
    private final ScanThreads threads;
    private final TemporarySpace scratch;
    /** The stored names by the inode number and the birth time of their file. */
    private final SpillMap storedNames;
    private final Set<Long> devices = new HashSet<>();
    /** The files that have names outside the subdirectory. Null until the first new name needs them. */
    private @Nullable FirstNames incomplete;
    private boolean isSearched;

    OutsideNames(String host, TreeEdits edits, ImportOptions options, Posix posix, ScanThreads threads,
            TemporarySpace scratch) {
        this.host = host;
        this.edits = edits;
        // The import itself reports the attributes that cannot be read.
        this.entries = new LocalEntries(options, (_, _) -> {},
                new LocalEntries.Postponement(Long.MAX_VALUE, threads, 0));
        this.posix = posix;
        this.threads = threads;
        this.scratch = scratch;
        this.storedNames = new SpillMap(scratch);
    }

    static boolean isLinked(TreeScan.Item item) {
        return item instanceof TreeScan.Found found && found.status().type() != FileType.DIRECTORY
                && found.status().linkCount() > 1;
    }

    /** Returns a stored name outside the target for each hard link among the items whose entry is missing or has another link count. */
    Map<String, String> find(List<TreeScan.Item> items) {
        Map<String, FileStatus> linked = new HashMap<>();
        items.stream().filter(OutsideNames::isLinked).map(TreeScan.Found.class::cast)
                .forEach(found -> linked.put(BytePaths.of(found.entry().path), found.status()));
        Map<String, Entry> stored = edits.find(linked.keySet());
        Map<String, String> names = new HashMap<>();
        linked.forEach((path, file) -> {
            Entry entry = stored.get(path);
            if ((entry == null || !FileIdentity.isSame(entry.attributes(), file)
                    || entry.attributes().totalLinkCount() < file.linkCount()) && !targets().isEmpty()
                    && incomplete().has(ImportOptions.FileId.of(file))) {
                searchOnce();
                List<Name> known = namesOf(key(file.inode(), file.birthNs()));
                // An entry that is joined already is updated like any other.
                if (entry == null || known.stream().noneMatch(name -> name.inode == entry.inode())) {
                    known.stream().map(Name::path).filter(name -> isNameOf(name, file)).findFirst()
                            .ifPresent(name -> names.put(path, name));
                }
            }
        });
        return names;
    }

    private Map<Long, byte[]> targets() {
        if (targets == null) {
            targets = new TreeMap<>();
            ScanRecord scan = edits.scan();
            ScanStatus.Enclosing enclosing = scan.enclosing();
            if (enclosing != null && enclosing.directory() != 0) {
                targets.put(enclosing.directory(), entries.localPath(BytePaths.bytes(enclosing.relativeTop())));
            }
            for (Import neighbor : scan.isRecorded() && edits.canScan() ? scan.neighbors() : List.<Import>of()) {
                String path = neighbor.realPath();
                if (path != null && neighbor.host().equals(host) && scan.isApartFrom(neighbor)
                        && scan.mayChange(neighbor)) {
                    targets.put(neighbor.directory(), NameEscapes.unescape(path + "/"));
                }
            }
        }
        return targets;
    }

    /** Counts the names in the source, which costs less than a search of the other ones. */
    private FirstNames incomplete() {
        if (incomplete == null) {
            incomplete = new FirstNames(scratch);
            try (TreeScan scan = new TreeScan(entries.options(), entries, posix, threads, new PathEntry(),
                    posix.status(entries.options().source(), true).device())) {
                for (TreeScan.Item item = scan.next(); item != null; item = scan.next()) {
                    if (item instanceof TreeScan.Found found && isLinked(found)) {
                        incomplete.add(new byte[0], found.status());
                        devices.add(found.status().device());
                    }
                }
            }
        }
        return incomplete;
    }

    private void searchOnce() {
        if (isSearched) {
            return;
        }
        isSearched = true;
        long own = edits.directory(Map.of(), "");
        targets().keySet().forEach(target -> edits.walk(target, (path, entry) -> {
            SourceFacts facts = entry.attributes().facts();
            if (!entry.attributes().isDirectory() && facts.source() != 0 && devices.stream().anyMatch(
                    device -> incomplete().has(new ImportOptions.FileId(device, facts.inode(), facts.birthNs())))) {
                add(key(facts.inode(), facts.birthNs()), new Name("/" + target + "/" + path, entry.inode()));
            }
            return entry.inode() != own && !targets().containsKey(entry.inode());
        }));
    }

    private static byte[] key(long inode, long birthNs) {
        return new ByteWriter().u64(inode).u64(birthNs).toBytes();
    }

    private void add(byte[] key, Name name) {
        List<Name> known = namesOf(key);
        if (known.size() < MAX_NAMES) {
            known.add(name);
            ByteWriter value = new ByteWriter().varint(known.size());
            known.forEach(each -> value.bytes(BytePaths.bytes(each.path)).u64(each.inode));
            storedNames.put(key, value.toBytes());
        }
    }

    private List<Name> namesOf(byte[] key) {
        List<Name> names = new ArrayList<>();
        byte[] value = storedNames.get(key);
        if (value != null) {
            ByteReader in = new ByteReader(value);
            for (long left = in.varint(); left > 0; left--) {
                names.add(new Name(BytePaths.of(in.bytes()), in.u64()));
            }
        }
        return names;
    }

    /** Confirms a stored name in the source, because an entry has no device number, and may be stale. */
    private boolean isNameOf(String path, FileStatus file) {
        int slash = path.indexOf('/', 1);
        byte[] top = requireNonNull(targets().get(Long.parseLong(path.substring(1, slash))));
        try {
            return ImportOptions.FileId
                    .of(posix.status(Bytes.concat(top, BytePaths.bytes(path.substring(slash + 1))), false))
                    .equals(ImportOptions.FileId.of(file));
        } catch (PosixException e) {
            if (!e.vanished() && !e.isDenied()) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public void close() {
        try (storedNames) {
            if (incomplete != null) {
                incomplete.close();
            }
        }
    }
}
