package io.nokv.server.folders;

import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The uncommitted changes of a draft, divided into transactions, and the uploads that they refer to. Not thread-safe. */
final class DraftBatch implements AutoCloseable {
    private static final int MAX_TRANSACTION_STEPS = 500;
    private static final long MAX_TRANSACTION_BYTES = 1 << 20;
    /** The limits on the work that an interruption loses. */
    private static final int TRANSACTIONS_PER_SHARED_SYNC = 4;
    private static final long MAX_UPLOAD_BYTES = 16 << 20;

    private final List<List<Change>> transactions = new ArrayList<>();
    private final List<StagedContent> uploads = new ArrayList<>();
    private List<Change> steps = new ArrayList<>();
    private long stepBytes;
    private long uploadBytes;

    void add(Change step, long payloadBytes) {
        steps.add(step);
        stepBytes += payloadBytes + Objects.requireNonNull(step.path()).bytes().length;
        if (steps.size() >= MAX_TRANSACTION_STEPS || stepBytes >= MAX_TRANSACTION_BYTES) {
            endTransaction();
        }
    }

    void add(StagedContent upload) {
        uploads.add(upload);
        uploadBytes += upload.size();
    }

    /** Makes the next step start a new transaction. */
    void endTransaction() {
        if (!steps.isEmpty()) {
            transactions.add(steps);
            steps = new ArrayList<>();
            stepBytes = 0;
        }
    }

    boolean isFull(boolean sharesSyncs) {
        return transactions.size() >= (sharesSyncs ? TRANSACTIONS_PER_SHARED_SYNC : 1)
                || uploadBytes >= MAX_UPLOAD_BYTES;
    }

    boolean hasUploads() {
        return !uploads.isEmpty();
    }

    /** Commits the changes in their order. The uploads must be durable. */
    void commit(Namespace namespace) {
        endTransaction();
        transactions.forEach(transaction -> namespace.transact(transaction, null));
        uploads.forEach(StagedContent::committed);
    }

    /** Aborts the uploads that no file refers to. */
    @Override
    public void close() {
        uploads.forEach(StagedContent::close);
    }
}
