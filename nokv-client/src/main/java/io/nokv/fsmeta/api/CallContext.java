package io.nokv.fsmeta.api;

import io.nokv.base.thread.ContextVariable;
import java.util.function.Supplier;

/**
 * What goes with a call of a {@link Namespace} beside its arguments. It belongs to the flow that calls; whoever passes a call on to another flow or
 * machine passes it on, too.
 *
 * @param asyncLeader 0: a change is answered when it is durable. Else what {@link Namespace#sync} answered: a change is answered as soon as it has its
 *     place in the order of all changes, and reads show all that have one. Until the next {@link Namespace#sync} a crash can undo some of them, the last
 *     ones first. A change is VERSION_TOO_OLD when another leader is there meanwhile
 * @param identity whom the call is made for; null: permissions of inodes do not count
 * @param maxStalenessMillis a read of the latest version may miss what was acknowledged within so long before it, and a replica need not ask
 *     the leader then; 0: it misses nothing
 * @param era of the {@link SubtreeAuthority} under which changes are made; 0: none
 * @param actor the authenticated user whose rights limit a change; null if no user is authenticated
 * @param responseLimit the limit on the results of a transaction; null for none
 * @param isRetry whether the change was sent before under its request id, with an unknown outcome. A rejection is then stored under the id, so
 *     the earlier attempt cannot commit afterwards
 * @param onBehalfOf the name of whoever caused a change outside NoKV, which a journal records as its {@link JournalEntry#principal}; empty for none.
 *     It is not verified, and grants no rights
 * @param leaseHolder the holder of {@linkplain DirectoryLease directory leases} that applies a change to its own copies, so that they are not recalled;
 *     0 for none
 * @param omitsFileEntries whether the results of a transaction may lack the entries that are not directories
 */
public record CallContext(long asyncLeader, Identity identity, long maxStalenessMillis, long era, Actor actor,
        ResponseLimit responseLimit, boolean isRetry, String onBehalfOf, long leaseHolder, boolean omitsFileEntries) {
    /** Ten minutes: well within the time for which versions are kept. */
    public static final long MOST_STALENESS_MILLIS = 600_000;
    /** The limit on the characters of {@link #onBehalfOf}. */
    public static final int MAX_ON_BEHALF_OF_LENGTH = 1_024;
    /** Of a call without more. */
    public static final CallContext PLAIN = new CallContext(0, null, 0, 0);

    private static final ContextVariable<CallContext> CURRENT = new ContextVariable<>(PLAIN);

    public CallContext {
        if (maxStalenessMillis < 0 || maxStalenessMillis > MOST_STALENESS_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "maximum staleness must be between 0 and " + MOST_STALENESS_MILLIS + " ms, not "
                            + maxStalenessMillis);
        }
        if (onBehalfOf.length() > MAX_ON_BEHALF_OF_LENGTH || onBehalfOf.indexOf(0) >= 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the principal of a change must have at most "
                    + MAX_ON_BEHALF_OF_LENGTH + " characters and no NUL; this one has " + onBehalfOf.length());
        }
    }

    /** Creates a context whose transactions return all entries. */
    public CallContext(long asyncLeader, Identity identity, long maxStalenessMillis, long era, Actor actor,
            ResponseLimit responseLimit, boolean isRetry, String onBehalfOf, long leaseHolder) {
        this(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry, onBehalfOf, leaseHolder,
                false);
    }

    /** Creates a context without a lease holder. */
    public CallContext(long asyncLeader, Identity identity, long maxStalenessMillis, long era, Actor actor,
            ResponseLimit responseLimit, boolean isRetry, String onBehalfOf) {
        this(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry, onBehalfOf, 0);
    }

    /** Creates a context whose changes are made on nobody else's behalf. */
    public CallContext(long asyncLeader, Identity identity, long maxStalenessMillis, long era, Actor actor,
            ResponseLimit responseLimit, boolean isRetry) {
        this(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry, "");
    }

    /** Creates a context without a response limit. */
    public CallContext(long asyncLeader, Identity identity, long maxStalenessMillis, long era, Actor actor) {
        this(asyncLeader, identity, maxStalenessMillis, era, actor, null, false);
    }

    /** Creates a context without an actor. */
    public CallContext(long asyncLeader, Identity identity, long maxStalenessMillis, long era) {
        this(asyncLeader, identity, maxStalenessMillis, era, null);
    }

    /** That of the flow that asks. */
    public static CallContext current() {
        return CURRENT.get();
    }

    /** For {@code who}, and otherwise that of the flow that asks. */
    public static CallContext of(Identity who) {
        return new CallContext(current().asyncLeader, who, current().maxStalenessMillis, current().era,
                current().actor, current().responseLimit, current().isRetry, current().onBehalfOf,
                current().leaseHolder, current().omitsFileEntries);
    }

    public CallContext withAsyncLeader(long leader) {
        return leader == asyncLeader
                ? this
                : new CallContext(leader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry, onBehalfOf,
                        leaseHolder, omitsFileEntries);
    }

    public CallContext withMaxStalenessMillis(long millis) {
        return millis == maxStalenessMillis
                ? this
                : new CallContext(asyncLeader, identity, millis, era, actor, responseLimit, isRetry, onBehalfOf,
                        leaseHolder, omitsFileEntries);
    }

    public CallContext withEra(long other) {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, other, actor, responseLimit, isRetry,
                onBehalfOf, leaseHolder, omitsFileEntries);
    }

    public CallContext withActor(Actor other) {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, era, other, responseLimit, isRetry,
                onBehalfOf, leaseHolder, omitsFileEntries);
    }

    public CallContext withResponseLimit(ResponseLimit limit) {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, era, actor, limit, isRetry, onBehalfOf,
                leaseHolder, omitsFileEntries);
    }

    public CallContext withOnBehalfOf(String principal) {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry,
                principal, leaseHolder, omitsFileEntries);
    }

    public CallContext withLeaseHolder(long holder) {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry,
                onBehalfOf, holder, omitsFileEntries);
    }

    public CallContext omittingFileEntries() {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, isRetry,
                onBehalfOf, leaseHolder, true);
    }

    /** Returns this context, marked as {@linkplain #isRetry a retry}. */
    public CallContext asRetry() {
        return new CallContext(asyncLeader, identity, maxStalenessMillis, era, actor, responseLimit, true, onBehalfOf,
                leaseHolder, omitsFileEntries);
    }

    /** Returns the id of the actor, or {@link Principals#NO_ID} without one. */
    public long actorId() {
        return actor == null ? Principals.NO_ID : actor.id();
    }

    /** Makes calls with this. */
    public <T> T call(Supplier<T> calls) {
        return equals(current()) ? calls.get() : CURRENT.call(this, calls);
    }
}
