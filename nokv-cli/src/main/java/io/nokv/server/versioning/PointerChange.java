package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A pointer that a Git commit has written.
 *
 * @param before the pointers at the same path in the commit's parents
 */
public record PointerChange(Path file, Pointer pointer, List<Pointer> before) {
    private static final Pattern CHANGE = Pattern.compile(":(\\d+) 100\\d+ (\\w+) (\\w+) \\w+");

    /** Returns the changes in the commits that arguments of {@code git rev-list} select, the parents first. */
    public static List<PointerChange> inCommits(GitCommand git, List<String> revisions) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("rev-list", "--topo-order", "--reverse"));
        arguments.addAll(revisions);
        arguments.add("--");
        return read(git, new String(git.run("", arguments), UTF_8));
    }

    /** Returns the pointers that differ between two commits. */
    public static List<PointerChange> between(GitCommand git, @Nullable String from, String to) throws IOException {
        return from == null
                ? git.pointersIn(to).entrySet().stream()
                        .map(one -> new PointerChange(one.getKey(), one.getValue(), List.of())).toList()
                : read(git, to + " " + from + "\n");
    }

    /** It skips the pointers that cannot be parsed, because no command could use their versions. */
    private static List<PointerChange> read(GitCommand git, String commits) throws IOException {
        record Written(String path, String blob) {}
        Map<Written, Set<String>> written = new LinkedHashMap<>();
        // Each change is followed by its path.
        String[] fields = new String(git.run(commits,
                List.of("diff-tree", "--stdin", "-r", "-m", "--root", "--raw", "-z",
                        "--no-abbrev", "--no-renames", "--no-commit-id", "--", "*" + Pointer.SUFFIX)),
                UTF_8).split("\0", -1);
        for (int at = 0; at + 1 < fields.length; at += 2) {
            Matcher change = CHANGE.matcher(fields[at]);
            if (change.matches() && TrackedPath.isPointerName(RelativePaths.name(fields[at + 1]))) {
                Set<String> earlier = written.computeIfAbsent(new Written(fields[at + 1], change.group(3)),
                        _ -> new LinkedHashSet<>());
                if (change.group(1).startsWith("100")) {
                    earlier.add(change.group(2));
                }
            }
        }
        Set<String> ids = new HashSet<>();
        written.forEach((one, earlier) -> {
            ids.add(one.blob);
            ids.addAll(earlier);
        });
        Map<String, Pointer> pointers = new HashMap<>();
        git.readSmallBlobs(ids).forEach((id, text) -> parse(text).ifPresent(pointer -> pointers.put(id, pointer)));
        List<PointerChange> changes = new ArrayList<>();
        written.forEach((one, earlier) -> {
            Pointer pointer = pointers.get(one.blob);
            if (pointer != null) {
                changes.add(new PointerChange(git.directory().resolve(one.path), pointer,
                        earlier.stream().map(pointers::get).filter(old -> old != null && old.hasDatasetOf(pointer))
                                .toList()));
            }
        });
        return changes;
    }

    private static Optional<Pointer> parse(String text) {
        try {
            return Optional.of(Pointer.parse(text, ""));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
