package io.nokv.sql.change;

import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Change;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The changes of the rows of {@code journals}, {@code consumers} and {@code set_aside_changes}. A result is null, or the message for an inserted row whose key exists. */
record JournalChanges(Change change, ChangeRows rows, Journals journals, String defaultMount) {
    @Nullable
    String journal(Object[] row) {
        switch (change.verb()) {
            case INSERT -> {
                String mount = rows.givenMount(row, defaultMount);
                if (journals.find(mount) != null) {
                    return "mount " + mount + " already has a journal";
                }
                set(row, mount, limit(row, "retention_ms", 0), limit(row, "max_bytes", 0));
            }
            case UPDATE -> set(row, (String) rows.known(row, "mount"),
                    limit(row, "retention_ms", rows.knownLong(row, "retention_ms")),
                    limit(row, "max_bytes", rows.knownLong(row, "max_bytes")));
            case DELETE -> journals.drop((String) rows.known(row, "mount"));
            case MERGE -> throw new AssertionError(change.verb());
        }
        return null;
    }

    private void set(Object[] row, String mount, long retentionMillis, long maxBytes) {
        if (rows.givenNotNull(row, "omits_link_changes") instanceof Boolean omits) {
            journals.setOmitsLinkChanges(mount, retentionMillis, maxBytes, omits);
        } else {
            journals.set(mount, retentionMillis, maxBytes);
        }
    }

    /** Returns a given limit, or {@code otherwise} if the statement omits the column. A NULL must not shorten the retention to its default. */
    private long limit(Object[] row, String column, long otherwise) {
        Long value = rows.givenLong(row, column);
        if (value == null) {
            return otherwise;
        }
        if (value <= 0) {
            throw SqlState.INVALID_PARAMETER.failure(column + " must be positive, not " + value);
        }
        return value;
    }

    @Nullable
    String consumer(Object[] row) {
        if (change.verb() == Change.Verb.DELETE) {
            journals.dropConsumer((String) rows.known(row, "mount"), (String) rows.known(row, "name"));
            return null;
        }
        if (change.verb() == Change.Verb.UPDATE) {
            journals.alterConsumer((String) rows.known(row, "mount"), (String) rows.known(row, "name"), options(row));
            return null;
        }
        // A NULL from INODE_OF or from a subquery must not widen the consumer or skip changes.
        long directory = Objects.requireNonNullElse(rows.givenLong(row, "directory"), Namespace.ROOT_INODE);
        long afterVersion = Objects.requireNonNullElse(rows.givenLong(row, "after_version"), 0L);
        try {
            journals.createConsumer(rows.givenMount(row, defaultMount), (String) rows.required(row, "name"), directory,
                    afterVersion, Boolean.TRUE.equals(rows.given(row, "audit")),
                    Objects.requireNonNullElse((String) rows.givenNotNull(row, "follow_path"), ""), options(row));
            return null;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.ALREADY_EXISTS) {
                throw e;
            }
            return e.getMessage();
        }
    }

    private ConsumerOptions options(Object[] row) {
        return new ConsumerOptions((int) option(row, "max_attempts"), option(row, "retry_delay_ms"),
                option(row, "quiet_ms"));
    }

    private long option(Object[] row, String column) {
        Long value = rows.givenLong(row, column);
        return value != null ? value : change.verb() == Change.Verb.UPDATE ? rows.knownLong(row, column) : 0;
    }

    void setAside(Object[] row) {
        String mount = (String) rows.known(row, "mount");
        String consumer = (String) rows.known(row, "consumer");
        if (change.verb() == Change.Verb.DELETE) {
            journals.discard(mount, consumer, rows.knownLong(row, "id"));
        } else if ("REQUEUED".equals(rows.required(row, "state"))) {
            journals.requeue(mount, consumer, rows.knownLong(row, "id"));
        } else {
            throw SqlState.INVALID_PARAMETER.failure(
                    "the state of a set-aside change can only be set to 'REQUEUED', not to '" + rows.given(row, "state")
                            + "'");
        }
    }
}
