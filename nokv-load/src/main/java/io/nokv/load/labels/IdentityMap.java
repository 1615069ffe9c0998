package io.nokv.load.labels;

import static java.util.Objects.requireNonNull;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Sources;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A follower's map from the files of its source to their entries. The database stores it from format 6 on. With an earlier format it is in temporary
 * files, which each comparison fills. Thread-safe.
 */
public final class IdentityMap implements AutoCloseable {
    private static final int BATCH = 1_000;

    private final TreeEdits edits;
    private final @Nullable Sources stored;
    private final TemporarySpace scratch;
    /** The inode numbers and paths that were seen since the start of each of the last two comparisons. */
    private final Deque<SpillMap> local = new ArrayDeque<>();

    /** @param stored null if the database has no identity map */
    public IdentityMap(TreeEdits edits, @Nullable Sources stored, TemporarySpace scratch) {
        this.edits = edits;
        this.stored = stored;
        this.scratch = scratch;
        startComparison();
    }

    public static Sources.Identity identityOf(FileStatus file) {
        return new Sources.Identity(file.inode(), file.birthNs());
    }

    public synchronized void startComparison() {
        if (local.size() == 2) {
            local.removeFirst().close();
        }
        if (stored == null) {
            local.addLast(new SpillMap(scratch));
        }
    }

    /** Makes an entry part of the map once it is written. */
    public synchronized void add(PathEntry entry) {
        entry.set(EntryField.MAPPED, 1);
        if (stored == null) {
            local.getLast().put(new ByteWriter().u64(entry.get(EntryField.SOURCE_INODE, 0)).raw(entry.path).toBytes(),
                    new byte[0]);
        }
    }

    /** Passes each stored name that has one of these identities to {@code visitor}. */
    public void find(Collection<Sources.Identity> identities, BiConsumer<Sources.Identity, Sources.Match> visitor) {
        List<Sources.Identity> all = identities.stream().filter(identity -> identity.inode() != 0).distinct().toList();
        for (int done = 0; done < all.size();) {
            List<Sources.Identity> some = all.subList(done, Math.min(all.size(), done + BATCH));
            for (List<Sources.Match> matches : stored == null
                    ? findLocally(some)
                    : stored.find(edits.mount(), edits.directory(Map.of(), ""), some)) {
                Sources.Identity identity = all.get(done++);
                matches.forEach(match -> visitor.accept(identity, match));
            }
        }
    }

    private synchronized List<List<Sources.Match>> findLocally(List<Sources.Identity> identities) {
        List<Set<String>> paths = new ArrayList<>();
        for (int count = 0; count < BATCH && paths.size() < identities.size(); count += paths.getLast().size()) {
            byte[] prefix = new ByteWriter().u64(identities.get(paths.size()).inode()).toBytes();
            paths.add(new TreeSet<>());
            for (SpillMap map : local) {
                for (var at = map.next(prefix, false); at != null
                        && Bytes.startsWith(at.getKey(), prefix); at = map.next(at.getKey(), false)) {
                    paths.getLast().add(BytePaths.of(at.getKey()).substring(prefix.length));
                }
            }
        }
        Map<String, Entry> found = edits.find(paths.stream().flatMap(Set::stream).toList());
        return IntStream.range(0, paths.size()).mapToObj(i -> paths.get(i).stream().filter(found::containsKey)
                .map(path -> new Sources.Match(path, requireNonNull(found.get(path)), false))
                .filter(match -> identities.get(i).matches(match.entry().attributes().facts())).toList()).toList();
    }

    @Override
    public synchronized void close() {
        local.forEach(SpillMap::close);
    }
}
