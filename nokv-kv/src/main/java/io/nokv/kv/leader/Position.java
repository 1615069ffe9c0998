package io.nokv.kv.leader;

import io.nokv.control.time.Timestamp;

/**
 * How far a replica of a region must be to serve reads.
 *
 * @param resolved no commit or lock of the region can add anything up to this version
 * @param index a replica that has applied the log up to here has everything up to {@code resolved}
 */
public record Position(Timestamp resolved, long index) {}
