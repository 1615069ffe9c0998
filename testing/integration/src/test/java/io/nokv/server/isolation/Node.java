package io.nokv.server.isolation;

/**
 * A file or directory of the model. The root has the id 0 and no node.
 *
 * @param tag the value of {@code atime_ns}, by which statements select the node without a path; 0 for a parent that a statement has created implicitly
 * @param state the extended attribute {@code user.state}; empty if it is absent
 */
record Node(int id, int parent, String name, boolean isDirectory, int tag, long size, int mode, String state) {
    static final int ROOT = 0;

    /** A name in a directory. */
    record Place(int parent, String name) {}

    Place place() {
        return new Place(parent, name);
    }

    Node at(Place place) {
        return new Node(id, place.parent, place.name, isDirectory, tag, size, mode, state);
    }

    Node with(long newSize, int newMode, String newState) {
        return new Node(id, parent, name, isDirectory, tag, newSize, newMode, newState);
    }
}
