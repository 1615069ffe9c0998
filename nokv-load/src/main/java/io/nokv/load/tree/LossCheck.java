package io.nokv.load.tree;

import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;

/** The deletions that a dry run checks before a scan that has no {@code --delete}. It fails at the first one that would remove data of a user. */
public enum LossCheck {
    NONE,
    /** The deletions of excluded entries. */
    EXCLUDED,
    ALL;

    /** Returns the check for a scan of a source with this history. */
    public static LossCheck after(ScanStatus.History history) {
        return history.hasAccumulated() ? ALL : history.hasNewExclusions() ? EXCLUDED : NONE;
    }

    /** Throws NOT_EMPTY if one of the entries, or an entry below one, has a custom attribute or an attached object. The keys are {@link BytePaths}. */
    void require(WriteContext context, Map<String, Entry> removed, boolean areExcluded) {
        if (this == NONE || (this == EXCLUDED && !areExcluded)) {
            return;
        }
        String cause = areExcluded ? "is excluded" : "is no longer in the source";
        Map<Long, String> paths = new HashMap<>();
        removed.forEach((path, entry) -> paths.put(entry.inode(), path));
        requireNoData(context, List.copyOf(removed.values()), inode -> paths.getOrDefault(inode, ""), cause);
        removed.forEach((path, entry) -> {
            if (entry.attributes().isDirectory()) {
                context.walk(entry.inode(), page -> {
                    requireNoData(context, page, _ -> path, cause);
                    return true;
                });
            }
        });
    }

    private static void requireNoData(WriteContext context, List<Entry> entries, LongFunction<String> paths,
            String cause) {
        if (context.scan().keepsAttributes()) {
            context.readXattrs(entries.stream().map(Entry::inode).toList()).forEach((inode, xattrs) -> {
                if (ImportedXattrs.labels(xattrs).stream().anyMatch(context.scan().kept()::isCustom)) {
                    throw loss(paths.apply(inode), cause, "custom attributes");
                }
            });
        }
        entries.stream().filter(entry -> entry.attributes().isDirectory()).map(Entry::inode)
                .gather(Gatherers.windowFixed(DirectoryAttachments.MAX_DIRECTORIES))
                .flatMap(some -> context.namespace().attachments(context.mount(), some).attached().stream()).findFirst()
                .ifPresent(inode -> {
                    throw loss(paths.apply(inode), cause, "a grant, a quota or another object of a directory");
                });
    }

    private static NamespaceException loss(String path, String cause, String data) {
        return new NamespaceException(Reason.NOT_EMPTY, "nothing was changed: " + BytePaths.shown(path) + " " + cause
                + ", and deleting it from the index would remove " + data
                + "; list the deletions with --delete --dry-run, and then pass --delete or --no-delete");
    }
}
