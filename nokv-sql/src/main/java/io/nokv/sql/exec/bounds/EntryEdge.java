package io.nokv.sql.exec.bounds;

import io.nokv.fsmeta.api.FileName;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An inclusive bound on the whole key of entries, from a row comparison. It only shortens a scan: the comparison is still
 * checked on every row.
 *
 * @param lower whether the scan starts at this key; otherwise it ends there
 * @param mount null if the bound applies to every mount
 */
public record EntryEdge(boolean lower, @Nullable Expr mount, Expr parent, Expr name) {
    /** The part of one mount that the edges leave. A null name is the start or the end of its directory. */
    public record Window(long firstParent, @Nullable FileName from, long lastParent, @Nullable FileName to) {
        public static final Window ALL = new Window(0, null, Long.MAX_VALUE, null);
        private static final Window EMPTY = new Window(1, null, 0, null);

        public List<KeyRanges.Longs> clip(List<KeyRanges.Longs> parents) {
            if (equals(ALL)) {
                return parents;
            }
            boolean inverted = firstParent == lastParent && from != null && to != null && from.compareTo(to) >= 0;
            List<KeyRanges.Longs> clipped = new ArrayList<>();
            for (KeyRanges.Longs range : parents) {
                long first = Math.max(range.from(), firstParent);
                long last = Math.min(range.to(), lastParent);
                if (first <= last && !inverted) {
                    clipped.add(new KeyRanges.Longs(first, last));
                }
            }
            return clipped;
        }

        /** Returns the first name in the first directory of the range, and the end of the names in its last one. */
        public KeyRanges.Names names(KeyRanges.Longs parents) {
            return new KeyRanges.Names(parents.from() == firstParent ? from : null,
                    parents.to() == lastParent ? to : null, null);
        }
    }

    /** Evaluates at most one lower and one upper edge for a mount. */
    public static Window window(List<EntryEdge> edges, String mountName, Frame frame) {
        Window window = Window.ALL;
        for (EntryEdge edge : edges) {
            int order = edge.mount != null && edge.mount.eval(null, frame) instanceof String bound
                    ? TextOrder.compare(mountName, bound)
                    : 0;
            if (edge.lower ? order < 0 : order > 0) {
                return Window.EMPTY;
            }
            Object parent = order == 0 ? edge.parent.eval(null, frame) : null;
            if (parent instanceof Long || parent instanceof Integer) {
                window = edge.narrow(window, ((Number) parent).longValue(), frame);
            }
        }
        return window;
    }

    private Window narrow(Window window, long parentInode, Frame frame) {
        byte[] bytes = name.eval(null, frame) instanceof String text ? TextOrder.bytes(text) : null;
        return lower
                ? new Window(parentInode, bytes == null ? null : NameBounds.ceiling(bytes), window.lastParent,
                        window.to)
                : new Window(window.firstParent, window.from, parentInode,
                        bytes == null ? null : NameBounds.above(bytes));
    }
}
