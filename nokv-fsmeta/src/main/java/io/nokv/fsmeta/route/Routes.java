package io.nokv.fsmeta.route;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import java.util.List;
import java.util.function.Function;

/** Which namespace has a mount. Thread-safe; what it answers may change from one call to the next. */
public interface Routes {
    /** The one that has all mounts, to be read; null when there are several. */
    LocalNamespace only();

    /** Whether nothing is changed through this. */
    boolean isReadOnly();

    /** The one that has the names of all mounts, and the users. */
    LocalNamespace home();

    /** Whether {@link #home} answers without a wait who the users are. */
    boolean hasUsers();

    /** One that can be asked for the present version at the least cost. */
    LocalNamespace nearest();

    /** {@link #home}, to register mounts, wherever it is. */
    Namespace changesOfHome();

    /**
     * To read a mount, and to change it in a transaction that is held open, unless it {@linkplain LocalNamespace#isReadOnly only reads}:
     * {@link #beginElsewhere} does then. MOUNT_NOT_FOUND.
     */
    LocalNamespace of(String mount);

    /**
     * {@code asked} has refused to read {@code mount}. When that is because it is about to give the mount up, waits until {@link #of} has another
     * one.
     */
    void awaitNext(String mount, LocalNamespace asked);

    /** The newest version that was told here, of whichever store: all that was acknowledged through this is at or below. */
    long heard();

    /**
     * Asks the leaders of all stores for their versions. Afterwards {@link #heard} is at or above every commit that was visible anywhere before the call.
     * OVERLOADED when a store has no leader for some seconds.
     */
    void syncClock();

    /** A transaction on the store of {@code mount}, which reads at {@code version}, wherever that is changed. */
    NamespaceTxn beginElsewhere(String mount, long version);

    /** Of transactions over several stores. */
    Coordinator coordinator();

    /** The number of a mount. MOUNT_NOT_FOUND. */
    long number(String mount);

    /** To change a mount in one call, and to watch it, wherever it is. MOUNT_NOT_FOUND. */
    Namespace changes(String mount);

    /** Refuses with UNSUPPORTED while somebody is an older version's, which does not read mounts with indexes or with quotas of owners. */
    void requireNewFormats();

    /** All of them, to be read; {@link #home} is the first. */
    List<LocalNamespace> all();

    /** The answers of {@code some}, which are asked at the same time. */
    <T> List<T> ask(List<LocalNamespace> some, Function<LocalNamespace, T> question);
}
