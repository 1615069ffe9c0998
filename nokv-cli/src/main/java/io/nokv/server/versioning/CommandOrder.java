package io.nokv.server.versioning;

/**
 * The sequence numbers of a folder's last commands with one dataset, or 0. A command's number exceeds those in all bases of the folder. So a base is stale
 * if another has a number above its {@code completed}. For example, a push to A completes as 1, and a pull of B deletes files as 2. Then A's base proves
 * no deletion.
 *
 * @param started of the last pull of a whole version that began to write
 * @param deleted of the last pull that began to delete
 * @param completed of the last successful push, or pull of a whole version
 */
record CommandOrder(long started, long deleted, long completed) {
    static final CommandOrder NONE = new CommandOrder(0, 0, 0);

    CommandOrder max(CommandOrder other) {
        return new CommandOrder(Math.max(started, other.started), Math.max(deleted, other.deleted),
                Math.max(completed, other.completed));
    }

    long next() {
        return Math.max(Math.max(started, deleted), completed) + 1;
    }
}
