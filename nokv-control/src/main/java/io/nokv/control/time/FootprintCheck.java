package io.nokv.control.time;

/** A check that a higher layer makes of a commit's {@linkplain Topics#footprint footprint}, in the step that issues the commit's timestamp. */
public interface FootprintCheck {
    /** The check of a store for which no other has been set yet. */
    FootprintCheck REJECT_ALL = (_, _) -> false;

    /** Returns whether the commit may proceed. It is called in timestamp order, and must not wait. */
    boolean admits(byte[] footprint, Timestamp commitTs);
}
