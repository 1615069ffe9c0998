package io.nokv.fsmeta.merge;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The search for the files that one tree has moved since the base. It uses the strongest evidence first, and each new path only once. */
public final class Moves {
    /** The new paths by the old ones. */
    public final Map<String, String> found = new TreeMap<>();
    private final Map<String, Item> gone;
    private final Map<String, Item> arrived;

    /** Takes over the files and symlinks that have left their paths, and those that are new at theirs. */
    public Moves(Map<String, Item> gone, Map<String, Item> arrived) {
        this.gone = gone;
        this.arrived = arrived;
    }

    public Moves byIdentity() {
        return match((_, item) -> item.identity() == 0 ? null : List.of(item.type(), item.identity()), false);
    }

    /** Matches by local identity, and then by content. Empty files and symlinks with different names are rarely related. */
    public Moves byEvidence() {
        return byEvidence(_ -> false);
    }

    /** Matches by evidence. The digests that {@code isCommon} selects link only files of the same name, because several files had them. */
    public Moves byEvidence(Predicate<@Nullable Digest> isCommon) {
        return byIdentity()
                .match((path, item) -> item.lacksDigest()
                        ? null
                        : Arrays.asList(item.digest(), item.target(), RelativePaths.name(path)), false)
                .match((_, item) -> item.size() == 0 || isCommon.test(item.digest()) ? null : item.digest(), false);
    }

    /** Matches the rest by a target or a name that only one entry on each side has. That is a guess, so it may lead only to a conflict. */
    public Moves byGuess(Predicate<@Nullable Digest> isCommon) {
        return match((_, item) -> !item.isFile() ? item.target() : isCommon.test(item.digest()) ? null : item.digest(),
                true)
                .match((path, item) -> List.of(item.type(), RelativePaths.name(path)), true);
    }

    private Moves match(BiFunction<String, Item, @Nullable Object> key, boolean mustBeUnique) {
        if (gone.isEmpty() || arrived.isEmpty()) {
            return this;
        }
        Map<Object, List<String>> old = group(gone, key, _ -> true);
        group(arrived, key, old::containsKey).forEach((shared, to) -> {
            List<String> from = Objects.requireNonNull(old.get(shared));
            for (int i = 0; i < Math.min(from.size(), to.size())
                    && (!mustBeUnique || from.size() + to.size() == 2); i++) {
                found.put(from.get(i), to.get(i));
                gone.remove(from.get(i));
                arrived.remove(to.get(i));
            }
        });
        return this;
    }

    private static Map<Object, List<String>> group(Map<String, Item> items,
            BiFunction<String, Item, @Nullable Object> key,
            Predicate<Object> isWanted) {
        Map<Object, List<String>> groups = new HashMap<>();
        items.forEach((path, item) -> {
            Object value = key.apply(path, item);
            if (value != null && isWanted.test(value)) {
                groups.computeIfAbsent(value, _ -> new ArrayList<>(1)).add(path);
            }
        });
        return groups;
    }
}
