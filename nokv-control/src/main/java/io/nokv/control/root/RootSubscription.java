package io.nokv.control.root;

import java.util.List;

/** Pages the root log for one subscriber: events where it can go on, else a checkpoint. Not thread-safe. */
public final class RootSubscription {
    /** What a subscriber does with a page. */
    public enum Mode {
        /** It applies the events to its state. */
        ADVANCE,
        /** Its revision has left the tail: it replaces its state by the checkpoint that these pages have. */
        RELOAD,
        /** The same, because it has no state of this cluster. */
        BOOTSTRAP
    }

    /**
     * @param revision where the subscriber is after this page; of a checkpoint, after its last page
     * @param more whether further pages of the same checkpoint follow
     */
    public record Page(Mode mode, List<RootEvent> events, long revision, boolean more) {}

    /** In place of a revision: the subscriber has no state. */
    public static final long NO_STATE = -1;

    private final RootReader log;
    private final int pageEvents;
    private long revision;
    private Mode mode = Mode.ADVANCE;
    /** What is left to send of a checkpoint. */
    private List<RootEvent> checkpoint = List.of();

    /** @param after the revision of the subscriber's state, or {@link #NO_STATE} */
    public RootSubscription(RootReader log, long after, int pageEvents) {
        this.log = log;
        this.revision = after;
        this.pageEvents = pageEvents;
    }

    /** Does not wait: when the replica has nothing new, the page advances by no event. */
    public Page next() {
        if (checkpoint.isEmpty()) {
            if (revision == NO_STATE) {
                load(Mode.BOOTSTRAP);
            } else {
                List<RootEvent> events = log.after(revision, pageEvents);
                if (events.isEmpty() || events.getFirst().revision() == revision + 1) {
                    revision += events.size();
                    return new Page(Mode.ADVANCE, events, revision, false);
                }
                load(Mode.RELOAD);
            }
        }
        List<RootEvent> page = checkpoint.subList(0, Math.min(pageEvents, checkpoint.size()));
        checkpoint = page.size() == checkpoint.size() ? List.of() : checkpoint.subList(page.size(), checkpoint.size());
        return new Page(mode, page, revision, !checkpoint.isEmpty());
    }

    private void load(Mode why) {
        RootState state = log.state();
        mode = why;
        revision = state.revision();
        checkpoint = state.checkpoint();
    }
}
