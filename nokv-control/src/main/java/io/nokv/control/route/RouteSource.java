package io.nokv.control.route;

import java.util.List;

/** Knows routes without asking another node. Must not wait. */
public interface RouteSource {
    /** Returns the routes that it has for {@code key}; none if it knows nothing. */
    List<Route> routesOf(byte[] key);
}
