package io.nokv.load.tree;

import io.nokv.fsmeta.api.KeptAttributes;
import java.util.stream.Stream;

/** The fate of a stored entry's labels when another file takes its path. The order of the constants is stored, so add new ones at the end. */
public enum Displacement {
    /** The labels are inherited: the other file gets the stored inode, or a new inode with a copy of the labels. */
    INHERITED,
    /** One name of a hard-linked file gets a new inode with a copy of the labels. Its other names keep them. */
    SEPARATED,
    /** The entry is deleted, with everything below it. */
    DELETED;

    public KeptAttributes.Fate fate() {
        return switch (this) {
            case INHERITED -> KeptAttributes.Fate.INHERITED;
            case SEPARATED -> KeptAttributes.Fate.SEPARATED;
            case DELETED -> KeptAttributes.Fate.REPLACED;
        };
    }

    /** Returns the displacement of a pending row. */
    public static Displacement of(KeptAttributes.Fate fate) {
        return Stream.of(values()).filter(how -> how.fate() == fate).findFirst().orElseThrow();
    }
}
