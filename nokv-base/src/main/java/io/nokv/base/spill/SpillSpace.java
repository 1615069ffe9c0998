package io.nokv.base.spill;

import io.nokv.base.memory.Reservation;
import io.nokv.base.vfs.VfsFile;

/** A source of temporary files, with a limit on their size. */
public interface SpillSpace {
    /** Returns an empty file that disappears when it is closed or the process ends. */
    VfsFile create();

    /** Reserves space before a file grows. Throws if the limit or the disk does not permit it. */
    void take(long bytes);

    void release(long bytes);

    /** Returns an empty reservation for the part of a file's data that stays in memory. */
    Reservation newReservation();
}
