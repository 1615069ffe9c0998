package io.nokv.server.versioning;

import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.merge.Digest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The inputs from which any reader can compute a merge that is not published. The Python package has the same format and the same labels. */
public record MergeStep(VersionName result, VersionName base, VersionName ours, VersionName theirs, Winner winner) {
    private static final Map<Winner, String> WINNERS = Map.of(Winner.NONE, "none", Winner.ORIGIN, "ours", Winner.DRAFT,
            "theirs");

    /** Returns a step whose label depends only on its inputs, so that everybody who repeats the merge gets the same pointer. */
    static MergeStep of(String dataset, VersionName base, VersionName ours, VersionName theirs, Winner winner,
            String digest) {
        String inputs = String.join(" ", dataset, base.text(), ours.text(), theirs.text(), WINNERS.get(winner));
        return new MergeStep(new VersionName("merge-" + Digest.ofText(inputs).hex().substring(0, 16), 0, digest), base,
                ours, theirs, winner);
    }

    List<VersionName> inputs() {
        return List.of(base, ours, theirs);
    }

    String message() {
        return "Merge " + theirs.label() + " into " + ours.label();
    }

    static String text(List<MergeStep> steps) {
        return steps.stream().map(step -> String.join(" ", step.result.text(), step.base.text(), step.ours.text(),
                step.theirs.text(), WINNERS.get(step.winner))).collect(Collectors.joining("; "));
    }

    /** Parses the steps of a pointer. Each may use only the results of earlier ones, so their evaluation ends. */
    static List<MergeStep> parse(String text) {
        List<MergeStep> steps = new ArrayList<>();
        Set<VersionName> seen = new HashSet<>();
        for (String one : text.isEmpty() ? new String[0] : text.split("; ", -1)) {
            String[] words = one.split(" ", -1);
            Winner winner = WINNERS.keySet().stream()
                    .filter(key -> words.length == 5 && words[4].equals(WINNERS.get(key))).findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("the merge '" + one + "' is invalid"));
            MergeStep step = new MergeStep(VersionName.parse(words[0]), VersionName.parse(words[1]),
                    VersionName.parse(words[2]), VersionName.parse(words[3]), winner);
            seen.addAll(step.inputs());
            if (!step.result.isMerge() || !seen.add(step.result)) {
                throw new IllegalArgumentException(
                        "the merge " + step.result.label() + " is repeated, or is used before it is defined");
            }
            steps.add(step);
        }
        return List.copyOf(steps);
    }
}
