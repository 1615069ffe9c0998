package io.nokv.load.labels;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Xattr;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The labels that have stayed at a path when another file took it. The inode that has them is their <em>heir</em>. They are the new file's only if
 * their own file turns out to be gone, so they must not simply follow the new file if that departs too. It caches the most recent heirs. Not
 * thread-safe.
 */
final class InheritedLabels {
    private static final long CACHE_BYTES = 16 << 20;
    private static final int OBJECT_BYTES = 64;
    private static final int MAX_CONTESTED = 100_000;

    /** The labels of one file of the source. */
    private record Origin(long sourceInode, long birthNs, List<Xattr> labels) {
        boolean isOf(Attributes stored) {
            return sourceInode == stored.facts().inode() && birthNs == stored.facts().birthNs();
        }

        long bytes() {
            return OBJECT_BYTES + labels.stream()
                    .mapToLong(label -> (long) OBJECT_BYTES + label.name().length() + label.value().length).sum();
        }
    }

    private final BoundedCache<Long, List<Origin>> byHeir = new BoundedCache<>(CACHE_BYTES,
            (_, origins) -> origins.stream().mapToLong(Origin::bytes).sum());
    /** The heirs whose new files have departed too, and those of them whose labels have a file that still exists. */
    private final Set<Long> contested = new HashSet<>();
    private final Set<Long> claimed = new HashSet<>();

    /** Records that the labels of a file of the source are on {@code heir}. */
    void add(long heir, long sourceInode, long birthNs, List<Xattr> labels) {
        List<Origin> origins = new ArrayList<>(origins(heir));
        origins.removeIf(origin -> origin.sourceInode == sourceInode && origin.birthNs == birthNs);
        origins.add(new Origin(sourceInode, birthNs, labels));
        byHeir.put(heir, origins);
    }

    private List<Origin> origins(long heir) {
        List<Origin> origins = byHeir.get(heir);
        return origins == null ? List.of() : origins;
    }

    /** Returns those labels of a stored entry that it has inherited from other files than its own. */
    List<Xattr> of(Attributes stored, List<Xattr> labels) {
        List<Origin> origins = origins(stored.inode());
        return labels.stream()
                .filter(label -> origins.stream()
                        .anyMatch(origin -> !origin.isOf(stored) && origin.labels.contains(label)))
                .toList();
    }

    /** Records that the new file of an heir has departed. Returns false if there are too many such heirs. */
    boolean contest(long heir) {
        if (contested.size() < MAX_CONTESTED) {
            contested.add(heir);
        }
        return contested.contains(heir);
    }

    boolean isAnyContested() {
        return !contested.isEmpty();
    }

    /** Records that the file from which {@code heir} has its labels still exists. */
    void claim(long heir) {
        if (contested.contains(heir)) {
            claimed.add(heir);
        }
    }

    boolean isClaimed(long heir) {
        return claimed.contains(heir);
    }
}
