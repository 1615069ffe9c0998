package io.nokv.fsmeta.watch;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.WatchEvent;

/**
 * An event before its commit gave it a version and a cursor.
 *
 * @param name null when it concerns the directory itself
 * @param otherDirectory 0 unless it is a rename
 * @param otherName null unless it is a rename or a new label
 */
public record FeedEvent(WatchEvent.Kind kind, long mount, String mountName, long directory, FileName name, long inode,
        long otherDirectory, FileName otherName) implements Announcement {
    /** Returns the event of a new fixed snapshot. It stores the label as its other name, because the log's readers take a name for an entry. */
    public static FeedEvent ofLabel(long mount, String mountName, long directory, String label) {
        FileName name;
        try {
            name = FileName.of(label);
        } catch (NamespaceException _) {
            name = null;
        }
        return new FeedEvent(WatchEvent.Kind.LABELED, mount, mountName, directory, null, directory, 0, name);
    }

    /** Returns an event of {@link #ofLabel} in the form that a watch reports. */
    public static WatchEvent withLabelAsName(WatchEvent stored) {
        return new WatchEvent(stored.cursor(), stored.version(), stored.kind(), stored.mount(), stored.parent(),
                stored.otherName(), stored.inode(), 0, null);
    }

    @Override
    public int count() {
        return 1;
    }

    WatchEvent at(long cursor, long version) {
        return new WatchEvent(cursor, version, kind, mountName, directory, name, inode, otherDirectory, otherName);
    }
}
