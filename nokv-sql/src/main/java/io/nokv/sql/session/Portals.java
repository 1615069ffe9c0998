package io.nokv.sql.session;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.limit.SessionMemory;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The open portals and cursors of a session by name. {@link Transaction} decides when they end. */
public final class Portals {
    private static final int MAX_PORTALS = 128;

    private final Map<String, Portal> open = new HashMap<>();
    private final SessionMemory memory;

    Portals(SessionMemory memory) {
        this.memory = memory;
    }

    public @Nullable Portal find(String name) {
        return open.get(name);
    }

    /**
     * Returns a portal, or fails with 34000.
     *
     * @param what the client's term, "portal" or "cursor"
     */
    public Portal get(String name, String what) {
        Portal portal = open.get(name);
        if (portal == null) {
            throw new SqlFailure("34000", "UNKNOWN_PORTAL", what + " \"" + name + "\" does not exist", null);
        }
        return portal;
    }

    /** Fails with 42P03 if the name is in use, and with 54000 if the session has too many portals. */
    void add(String name, Portal portal) {
        if (open.containsKey(name)) {
            throw new SqlFailure("42P03", "DUPLICATE_PORTAL", "portal \"" + name + "\" already exists", null);
        }
        if (open.size() >= MAX_PORTALS) {
            throw new SqlFailure("54000", "TOO_MANY_RESULTS",
                    "this connection has reached its limit of " + open.size() + " portals; close some of them", null);
        }
        portal.memory = memory.newCharge();
        portal.charge(0);
        open.put(name, portal);
    }

    private static void release(Portal portal) {
        Objects.requireNonNull(portal.memory).close();
        portal.memory = null;
        portal.close();
    }

    Collection<Portal> all() {
        return open.values();
    }

    public void close(String name) {
        Portal portal = open.remove(name);
        if (portal != null) {
            release(portal);
        }
    }

    void closeIf(Predicate<Portal> condition) {
        for (Iterator<Portal> all = open.values().iterator(); all.hasNext();) {
            Portal portal = all.next();
            if (condition.test(portal)) {
                all.remove();
                release(portal);
            }
        }
    }

    /** Returns whether a result has not been read to its end. */
    public boolean hasOpenResult() {
        for (Portal portal : open.values()) {
            if (portal.result != null) {
                return true;
            }
        }
        return false;
    }
}
