package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** The open portals of a session by name, cursors among them. */
final class Portals {
    private static final int MOST = 128;

    private final Map<String, Portal> open = new HashMap<>();

    /** Null when there is none. */
    Portal find(String name) {
        return open.get(name);
    }

    /** 34000. @param what it is called by the client */
    Portal get(String name, String what) {
        Portal portal = open.get(name);
        if (portal == null) {
            throw new SqlFailure("34000", "UNKNOWN_PORTAL", what + " \"" + name + "\" does not exist", null);
        }
        return portal;
    }

    /** 42P03, 54000. */
    void add(String name, Portal portal) {
        if (open.containsKey(name)) {
            throw new SqlFailure("42P03", "DUPLICATE_PORTAL", "portal \"" + name + "\" already exists", null);
        }
        if (open.size() >= MOST) {
            throw new SqlFailure("54000", "TOO_MANY_RESULTS",
                    "this connection has " + open.size() + " portals, the most it may have", null);
        }
        open.put(name, portal);
    }

    void close(String name) {
        Portal portal = open.remove(name);
        if (portal != null) {
            portal.close();
        }
    }

    void closeAll() {
        List.copyOf(open.keySet()).forEach(this::close);
    }

    /** Whether one has a result that was not read to its end. */
    boolean hasOpenResult() {
        for (Portal portal : open.values()) {
            if (portal.result != null) {
                return true;
            }
        }
        return false;
    }

    /** Those that end with a transaction. */
    void closeOfTransaction() {
        for (Iterator<Portal> all = open.values().iterator(); all.hasNext();) {
            Portal portal = all.next();
            if (!portal.held) {
                all.remove();
                portal.close();
            }
        }
    }
}
