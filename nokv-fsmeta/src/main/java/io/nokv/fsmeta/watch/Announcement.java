package io.nokv.fsmeta.watch;

/** What a change adds to the annotation of its commit. */
public sealed interface Announcement permits FeedEvent, Announcement.Encoded {
    /** Events as {@link ChangedNames#encode} has encoded them, perhaps once for many commits. */
    record Encoded(int count, byte[] bytes) implements Announcement {}

    /** Of events. */
    int count();

    /** Returns a lower bound of the encoded size. */
    default int minBytes() {
        return switch (this) {
            case Encoded encoded -> encoded.bytes().length;
            case FeedEvent event -> (event.name() == null ? 0 : event.name().length())
                    + (event.otherName() == null ? 0 : event.otherName().length());
        };
    }
}
