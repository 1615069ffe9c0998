package io.nokv.load.directory;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names that files have lost while they keep others. The kernel reports a write under the name by which the file was opened, so after
 * {@code exec 3>>a; ln a b; rm a}, an event for {@code a} means that {@code b} has changed. Not thread-safe.
 */
final class LostNames {
    private static final long MAX_BYTES = 4 << 20;
    private static final int ENTRY_BYTES = 128;
    /** The kernel names a file of {@code O_TMPFILE} after its inode number. */
    private static final Pattern ANONYMOUS = Pattern.compile("#\\d{1,19}");

    /** A name in a stored directory, which stays valid when that directory moves. */
    private record Name(long directory, String name) {}

    private final IdentityMap identities;
    private final PathReader reader;
    private final TreeEdits edits;
    /** The least recently hinted name comes first. */
    private final LinkedHashMap<Name, Sources.Identity> lost = new LinkedHashMap<>();
    private long bytes;

    LostNames(IdentityMap identities, PathReader reader, TreeEdits edits) {
        this.identities = identities;
        this.reader = reader;
        this.edits = edits;
    }

    /** Returns the stored names of the files that have lost one of these paths. */
    Set<String> remainingNames(List<String> hinted) {
        List<Sources.Identity> files = new ArrayList<>();
        Map<String, Entry> stored = edits.find(hinted);
        for (String path : hinted) {
            String name = path.substring(path.lastIndexOf('/') + 1);
            Name key = new Name(edits.directory(stored, BytePaths.parent(path)), name);
            Sources.Identity former = lost.get(key);
            if (former != null) {
                files.add(former);
                remember(key, former);
            } else if (ANONYMOUS.matcher(name).matches()) {
                files.add(new Sources.Identity(Long.parseUnsignedLong(name.substring(1)), 0));
            }
        }
        Map<String, Entry> linked = new HashMap<>(stored);
        linked.values().removeIf(entry -> !isLinked(entry));
        if (!linked.isEmpty()) {
            reader.read(linked.keySet()).found().forEach(found -> linked.computeIfPresent(found.path(),
                    (_, entry) -> found.entry().hasOtherIdentityThan(entry.attributes()) ? entry : null));
        }
        linked.values().forEach(entry -> {
            files.add(identityOf(entry));
            remember(entry);
        });
        Set<String> names = new HashSet<>();
        identities.find(files, (_, match) -> {
            if (!match.isTrashed()) {
                names.add(match.path());
            }
        });
        return names;
    }

    /** Prepares the removal of entries. A directory goes to the trash, where its hard links would still count in the link counts of other names. */
    void beforeRemoval(Map<String, Entry> gone) {
        gone.forEach((path, entry) -> {
            if (entry.attributes().type() == FileType.FILE) {
                // The file may have got another name just before, which the stored link count does not show.
                remember(entry);
            } else if (entry.attributes().isDirectory() && !entry.attributes().facts().isMountPoint()
                    && edits.canScan()) {
                edits.scan(entry.inode(), page -> edits.remove(extraNames(path, page)));
            }
        });
    }

    /** Never returns the last name of a file, which keeps its labels. */
    private static Map<String, Entry> extraNames(String directory, List<TreePage.Item> page) {
        Map<Long, Integer> seen = new HashMap<>();
        Map<String, Entry> names = new HashMap<>();
        for (TreePage.Item item : page) {
            Entry entry = item.entry();
            if (isLinked(entry) && seen.merge(entry.inode(), 1, Integer::sum) < entry.attributes().linkCount()) {
                names.put(BytePaths.join(directory, item.key()), entry);
            }
        }
        return names;
    }

    private void remember(Entry entry) {
        remember(new Name(entry.parent(), BytePaths.of(entry.name().bytes())), identityOf(entry));
    }

    private void remember(Name key, Sources.Identity file) {
        if (lost.putLast(key, file) == null) {
            bytes += ENTRY_BYTES + key.name.length();
        }
        while (bytes > MAX_BYTES) {
            bytes -= ENTRY_BYTES + lost.pollFirstEntry().getKey().name.length();
        }
    }

    private static boolean isLinked(Entry entry) {
        return !entry.attributes().isDirectory() && entry.attributes().linkCount() > 1;
    }

    private static Sources.Identity identityOf(Entry entry) {
        return new Sources.Identity(entry.attributes().facts().inode(), entry.attributes().facts().birthNs());
    }
}
