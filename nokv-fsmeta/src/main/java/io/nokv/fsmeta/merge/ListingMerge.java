package io.nokv.fsmeta.merge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The result of {@link MergePlan} for three listings. A pull merges a version into a folder, and a merge one version into another. */
public final class ListingMerge {
    /** The start of the paths that stand for lost entries of the base. No real entry has such a name. */
    public static final String UNKNOWN_PATH = ".nokv-push-state.";

    /** The paths at which the target gets the state of the source. */
    public final Set<String> taken = new HashSet<>();
    /** The conflicts, which are empty if there is a winner. */
    public final SortedSet<String> conflicts = new TreeSet<>();

    /** The places to which the sides have moved the conflicting entries, as a text for each such conflict. */
    public final Map<String, String> moves = new HashMap<>();
    /** The messages for the user about the effects of a winner. */
    public final List<String> notices = new ArrayList<>();
    public final List<String> warnings = new ArrayList<>();

    /** @param differing the paths at which the source and the target differ */
    public ListingMerge(ListingSides sides, Winner winner, NavigableSet<String> differing) {
        MergePlan<ListedNode> plan = new MergePlan<>(sides, ListedNode.top(sides.target()), winner, _ -> {})
                .compute(new Pair<>(TreePath.TOP, null, ListedNode.top(sides.base), ListedNode.top(sides.source())));
        plan.edits.forEach(edit -> taken.addAll(RelativePaths.atOrBelow(differing, text(edit.pair().path().bytes()))));
        for (MergeConflict conflict : plan.conflicts) {
            String path = text(conflict.path());
            String inSource = text(conflict.pathInDraft());
            String inTarget = text(conflict.pathInOrigin());
            if (winner == Winner.NONE) {
                String places = Stream.of(inTarget, inSource).filter(place -> !place.isEmpty() && !place.equals(path))
                        .distinct().collect(Collectors.joining(" and "));
                if (!places.isEmpty()) {
                    moves.put(path, places);
                }
                conflicts.add(
                        path.isEmpty() ? "." : path.startsWith(UNKNOWN_PATH) ? text(conflict.pathInOrigin()) : path);
            } else if (conflict.isDuplicated() && !sides.target().containsKey(inSource)
                    && Item.areSame(sides.base.get(path), sides.source().get(inSource))) {
                taken.remove(inSource);
            } else if (winner == Winner.DRAFT && !inTarget.isEmpty() && !inTarget.equals(path)
                    && !sides.source().containsKey(inTarget) && !taken.contains(RelativePaths.parent(inTarget))) {
                if (inSource.isEmpty() && !sides.isProvenMove(path, inTarget)) {
                    taken.remove(inTarget);
                    warnings.add("keeping " + inTarget + ", which has the bytes of the removed "
                            + path + "; delete it if it is that file");
                } else {
                    notices.add("removing " + inTarget + ", to which the other side has moved " + path);
                }
            } else {
                conflict.duplicateWarning().ifPresent(warnings::add);
            }
        }
    }

    private static String text(byte @Nullable [] path) {
        return path == null ? "" : new String(path, UTF_8);
    }
}
