package io.nokv.sql.change;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.XattrMode;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Change;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Changes of the table of extended attributes. */
final class XattrChanges {
    private final Change change;
    private final ChangeRows rows;
    private final Portions portions;
    private final String defaultMount;
    private final ReturnedRows returned;
    private long count;

    XattrChanges(Change change, ChangeRows rows, NamespaceTxn txn, String defaultMount, ReturnedRows returned) {
        this.change = change;
        this.rows = rows;
        this.portions = new Portions(txn);
        this.defaultMount = defaultMount;
        this.returned = returned;
    }

    /** Returns the number of changed rows. After a failure the caller rolls back. */
    long apply() {
        if (change.verb() == Change.Verb.DELETE && returned.areWanted()) {
            rows.forEach((row, number) -> returned.add(number, key(row)));
        }
        portions.run(() -> rows.forEach((row, number) -> {
            Mutation mutation = switch (change.verb()) {
                case INSERT -> new Mutation.SetXattr(mount(row), inode(row), name(row), value(row), XattrMode.CREATE);
                case UPDATE -> new Mutation.SetXattr(mount(row), inode(row), name(row), value(row), XattrMode.REPLACE);
                case DELETE -> new Mutation.RemoveXattr(mount(row), inode(row), name(row));
                case MERGE -> throw new IllegalArgumentException("a MERGE is applied action by action");
            };
            if (!change.skipsConflicts()) {
                portions.add(mutation);
            } else if (portions.applyUnlessPresent(mutation) == null) {
                return;
            }
            count++;
            if (change.verb() != Change.Verb.DELETE) {
                returned.addLater(number, () -> key(row));
            }
        }));
        return count;
    }

    private Object[] key(Object[] row) {
        return new Object[]{mount(row), inode(row), name(row).escaped()};
    }

    private boolean isNew() {
        return change.verb() == Change.Verb.INSERT;
    }

    private String mount(Object[] row) {
        return isNew() ? rows.givenMount(row, defaultMount) : (String) rows.known(row, "mount");
    }

    private long inode(Object[] row) {
        return isNew() ? ((Number) rows.required(row, "inode")).longValue() : rows.knownLong(row, "inode");
    }

    private XattrName name(Object[] row) {
        return XattrName.ofEscaped((String) (isNew() ? rows.required(row, "name") : rows.known(row, "name")));
    }

    private byte[] value(Object[] row) {
        Object bytes = rows.given(row, "value");
        Object text = rows.given(row, "text");
        if (bytes == null && text == null) {
            throw SqlState.NOT_NULL_VIOLATION
                    .failure("an extended attribute requires a value; set the column \"value\" or \"text\"");
        }
        byte[] encoded = text == null ? (byte[]) bytes : ((String) text).getBytes(StandardCharsets.UTF_8);
        if (bytes != null && !Arrays.equals((byte[]) bytes, encoded)) {
            throw SqlState.INVALID_PARAMETER
                    .failure("columns \"value\" and \"text\" have different values; set only one of them");
        }
        return encoded;
    }
}
