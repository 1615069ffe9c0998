package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journals of the mounts, and their consumers. {@link FinishChanges} finishes claimed changes. A call fails with NOT_FOUND if it needs a journal or
 * a consumer that does not exist. Thread-safe.
 */
public interface Journals {
    /** Starts the journal of a mount, or changes its limits. 0 selects the default of a limit. Only for administrators. */
    JournalInfo set(String mount, long retentionMillis, long maxBytes);

    /**
     * Sets limits as {@link #set} does, and whether the journal omits the updates that change only the link count and the ctime of a hard-linked
     * file. A remote client uses SQL instead.
     */
    JournalInfo setOmitsLinkChanges(String mount, long retentionMillis, long maxBytes, boolean omits);

    /** Deletes the journal of a mount with its consumers. Only for administrators. */
    void drop(String mount);

    /** Returns null if the mount has no journal. */
    @Nullable
    JournalInfo find(String mount);

    /**
     * Returns the first {@code limit} (1 to {@link ChangeClaim#MAX_CHANGES}) selected changes, or about 1 MiB of them. Every change that committed
     * before the call can be selected. An empty result marks the end.
     */
    List<JournalEntry> read(String mount, JournalQuery query, int limit);

    /**
     * Creates a consumer. The caller needs the write privilege on {@code directory}, as does every user of the consumer.
     *
     * @param afterVersion 0 for the latest version, or {@link JournalConsumer#FROM_OLDEST}
     * @param audit only for administrators, and for the root directory
     * @throws NamespaceException ALREADY_EXISTS; WATCH_EXPIRED if the journal lacks changes above {@code afterVersion}
     */
    JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion, boolean audit);

    /**
     * Creates a consumer that follows a path or has options.
     *
     * @param followPath see {@link JournalConsumer#followPath}; it can start with a slash if {@code directory} is the root
     */
    JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion, boolean audit,
            String followPath, ConsumerOptions options);

    /** Replaces the options of a consumer. A remote client uses SQL instead. */
    void alterConsumer(String mount, String name, ConsumerOptions options);

    void dropConsumer(String mount, String name);

    /** Returns the consumers in the order of their names; none if the mount has no journal. */
    List<JournalConsumer> consumers(String mount);

    /**
     * Leases unfinished changes. Changes that are not finished within the lease are returned again.
     *
     * @throws NamespaceException WATCH_EXPIRED if the consumer has fallen behind the journal's retention
     */
    ClaimedChanges claim(String mount, String consumer, ChangeClaim claim);

    /** Ends the leases of the unfinished changes among {@code ids}, and that of {@code reader} if it is the active reader. */
    void release(String mount, String consumer, List<Long> ids, String reader);

    /** Records a failure. It has no effect on a change that is finished, or that the caller no longer has a lease for. */
    void fail(String mount, String consumer, ChangeFailure failure);

    /** Lets workers claim a set-aside change again, with no failed attempts. A remote client uses SQL instead. */
    void requeue(String mount, String consumer, long id);

    /** Deletes a set-aside change. A remote client uses SQL instead. */
    void discard(String mount, String consumer, long id);
}
