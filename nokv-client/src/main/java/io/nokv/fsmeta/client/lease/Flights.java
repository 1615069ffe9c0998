package io.nokv.fsmeta.client.lease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The reads and changes of this client that are in flight. The server does not recall a lease for its holder's changes, and responses can arrive in any
 * order. A response is therefore not cached for an inode that an overlapping change concerns. Guarded by the {@link Copies}.
 */
final class Flights {
    /** A call that overlaps with changes of more inodes distrusts all. */
    private static final int MAX_DISTURBED = 4_096;

    /** One call. */
    static final class Flight {
        private final Set<Long> changed;
        private final Set<Long> disturbed = new HashSet<>(0);

        private Flight(Set<Long> changed) {
            this.changed = changed;
        }

        private void disturb(Collection<Long> inodes) {
            if (disturbed.size() <= MAX_DISTURBED) {
                disturbed.addAll(inodes);
            }
        }

        /** Returns whether another change of an inode, or of the names in it, has overlapped with this call. */
        boolean isDisturbed(long inode) {
            return disturbed.size() > MAX_DISTURBED || disturbed.contains(inode);
        }
    }

    private final List<Flight> all = new ArrayList<>();

    /** @param changed the inodes that the call is known to change; none for a read */
    Flight begin(Set<Long> changed) {
        Flight flight = new Flight(changed);
        for (Flight other : all) {
            other.disturb(changed);
            flight.disturb(other.changed);
        }
        all.add(flight);
        return flight;
    }

    /** @param changed the inodes that the response shows as changed */
    void end(Flight flight, Collection<Long> changed) {
        all.remove(flight);
        all.forEach(other -> other.disturb(changed));
    }
}
