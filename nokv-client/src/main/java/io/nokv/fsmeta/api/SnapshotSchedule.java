package io.nokv.fsmeta.api;

/**
 * The schedule by which the server takes and retires snapshots of a directory. It keeps the first snapshot of each of the last hours, days and weeks.
 *
 * @param lastTakenAtMillis 0 before the first snapshot
 * @param problem why the schedule is paused; empty while it runs
 * @param owner the id of the user who set it, or {@link Principals#NO_ID}; it is not sent to clients
 * @param retiring the number of existing snapshots that a schedule retires after it was set; {@link #NOT_COUNTED} in a list, and from servers before 0.5.0
 */
public record SnapshotSchedule(String mount, long rootInode, int hourly, int daily, int weekly, long lastTakenAtMillis,
        String problem, long owner, int retiring) {
    public static final int NOT_COUNTED = -1;
    /** The limit on each of the three numbers. */
    public static final int MAX_KEPT = 1_000;
    public static final int MAX_PER_MOUNT = 1_000;

    public SnapshotSchedule(String mount, long rootInode, int hourly, int daily, int weekly, long lastTakenAtMillis,
            String problem, long owner) {
        this(mount, rootInode, hourly, daily, weekly, lastTakenAtMillis, problem, owner, NOT_COUNTED);
    }
}
