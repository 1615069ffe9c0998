package io.nokv.fsmeta.api;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parents of a {@link Patch} that publishes a version of a tracked dataset. The new version is the first parent with the patch's edits. A patch without a
 * label and without edits publishes no version, and makes the live directory show its only parent.
 *
 * @param parents the versions of fixed snapshots of the dataset. Without any, the edits apply to an empty tree
 * @param parentDirectory the root inode of the first parent, or 0 if there is none
 * @param force whether to discard the changes of the live directory that no label holds
 * @param isBranch whether the live directory stays as it is. Otherwise it shows the new version
 */
public record Lineage(List<Long> parents, long parentDirectory, boolean force, boolean isBranch) {
    public static final int MAX_PARENTS = 16;
    /** The last line of a message that release 0.8.0 or 0.9.0 has stored. In format 8, only this line names the parents. */
    private static final Pattern LINE = Pattern.compile("(?:^|\n\n)Parents: (none|\\d{1,19}(?: \\d{1,19})*)\\z");

    public Lineage {
        parents = List.copyOf(parents);
    }

    /** Creates the lineage of a version that the live directory shows. */
    public Lineage(List<Long> parents, long parentDirectory, boolean force) {
        this(parents, parentDirectory, force, false);
    }

    /** Returns a message without the line that names the parents. */
    public static String withoutParents(String message) {
        return LINE.matcher(message).replaceFirst("");
    }

    /** Returns the parents that a message names, or null if it lacks that line. */
    static @Nullable List<Long> parentsIn(String message) {
        Matcher line = LINE.matcher(message);
        if (!line.find()) {
            return null;
        }
        return line.group(1).equals("none")
                ? List.of()
                : Stream.of(line.group(1).split(" ", -1)).map(Long::parseUnsignedLong).toList();
    }
}
