package io.nokv.sql.exec.index;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.expr.Expr;
import java.util.List;

/** Two plans for the same rows, one of which reads an index. Plans are shared by mounts and outlive indexes, so the choice is made when they run. */
public final class IndexChoice implements StreamingOperator {
    /** The rule for the choice. */
    public interface Selector {
        /** Returns whether the plan with the index is to be opened now. */
        boolean select(Execution x);

        /** Returns the choice that the execution has made, or would make. */
        default Decision explain(Execution x) {
            return new Decision(select(x), "", false);
        }
    }

    /**
     * A choice as EXPLAIN shows it.
     *
     * @param index the name of the index, or empty
     * @param isConcealed whether the actual choice depends on entries that the user may not see, so that both plans are shown
     */
    public record Decision(boolean byIndex, String index, boolean isConcealed) {}

    private final Selector selector;
    private final Operator byIndex;
    private final Operator otherwise;

    public IndexChoice(Selector selector, Operator byIndex, Operator otherwise) {
        this.selector = selector;
        this.byIndex = byIndex;
        this.otherwise = otherwise;
    }

    /**
     * Returns the rule for the table {@code xattrs}, which uses indexes if all attributes have one.
     *
     * @param bounds of mount, name and value; the first two depend on no row
     */
    public static Selector ofAttributes(KeyBounds bounds, Expr asOf) {
        return x -> {
            NamespaceView view = x.tables(asOf);
            List<XattrName> names = KeyRanges.attributes(bounds, 1, null, x);
            try {
                return KeyRanges.texts(bounds, 0, null, x).stream().allMatch(mount -> view.indexes(mount).stream()
                        .filter(XattrIndex::ready).map(XattrIndex::attribute).toList().containsAll(names));
            } catch (NamespaceException e) {
                if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                    return false;
                }
                throw e;
            }
        };
    }

    public Decision explain(Execution x) {
        return selector.explain(x);
    }

    @Override
    public List<EntryColumn> entryColumns() {
        return selector instanceof IndexSelector ? otherwise.entryColumns() : null;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        return (selector.select(x) ? byIndex : otherwise).open(x, request);
    }
}
