package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.Place;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The moves of entries within one commit of a journal. A change has the path of its own moment, but the states from before and after the whole commit.
 * This class finds the directories that contained the entry in those two states. It is the same for all users, and immutable once it is built.
 */
final class CommitMoves {
    /** The limit on the memory for one commit. The directories of a commit with more moves are unknown. */
    static final long MAX_BYTES = 32 << 20;
    /** The limit on the moves of one inode, which bounds the work for each change. */
    private static final int MAX_MOVES_PER_INODE = 1_000;
    private static final int MOVE_BYTES = 200;
    private static final int DIRECTORY_BYTES = 24;
    /** The hash of a name that is too long to be stored. It matches every name. */
    private static final int ANY_NAME = 0;

    /** One name of an inode. A wrong match is harmless, because it leads to another name of the same inode. */
    private record Name(List<Long> directories, int hash) {
        static Name of(Place place) {
            byte[] path = place.path();
            if (path == null) {
                return new Name(place.directories(), ANY_NAME);
            }
            int hash = 1;
            for (int i = path.length - 1; i >= 0 && path[i] != '/'; i--) {
                hash = 31 * hash + path[i];
            }
            return new Name(place.directories(), hash);
        }

        boolean matches(Name other) {
            return directories.getLast().equals(other.directories.getLast())
                    && (hash == other.hash || hash == ANY_NAME || other.hash == ANY_NAME);
        }
    }

    /** A rename. A new name has no {@code from}, and a deleted one has no {@code to}. */
    private record Move(long id, @Nullable Name from, @Nullable Name to) {}

    private final boolean hasStart;
    private final boolean hasEnd;
    /** By inode, in the order of the ids. */
    private final Map<Long, List<Move>> moves = new HashMap<>();
    private long bytes = MOVE_BYTES;
    private boolean isOverLimit;
    private List<Long> lastFrom = List.of();
    private List<Long> lastTo = List.of();

    /**
     * @param hasStart whether the journal still has the first change of the commit
     * @param hasEnd whether the journal has its last change
     */
    CommitMoves(boolean hasStart, boolean hasEnd) {
        this.hasStart = hasStart;
        this.hasEnd = hasEnd;
    }

    /** Returns whether a change takes the entries of a directory along. */
    static boolean movesTree(JournalEntry change) {
        return Inodes.mayBeDirectory(change.inode()) && (change.kind() == JournalEntry.Kind.RENAME
                || (change.kind() == JournalEntry.Kind.DELETE && change.cause() != JournalEntry.Cause.NONE));
    }

    /** Records the next change, if it is a move. A new inode is none, because it has no earlier state. */
    void add(JournalEntry change) {
        Place place = change.place();
        if (place == null || isOverLimit) {
            return;
        }
        Place oldPlace = change.oldPlace();
        Move move;
        if (oldPlace != null) {
            move = new Move(change.id(), Name.of(oldPlace), Name.of(place));
        } else if (change.kind() == JournalEntry.Kind.DELETE) {
            move = new Move(change.id(), Name.of(place), null);
        } else if (change.kind() == JournalEntry.Kind.CREATE && change.cause() != JournalEntry.Cause.NONE) {
            move = new Move(change.id(), null, Name.of(place));
        } else {
            return;
        }
        Move stored = new Move(move.id, shared(move.from, lastFrom), shared(move.to, lastTo));
        moves.computeIfAbsent(change.inode(), _ -> new ArrayList<>(1)).add(stored);
        lastFrom = stored.from == null ? lastFrom : stored.from.directories;
        lastTo = stored.to == null ? lastTo : stored.to.directories;
        bytes += MOVE_BYTES;
        if (bytes > MAX_BYTES) {
            isOverLimit = true;
            moves.clear();
        }
    }

    /** Reuses the directories of the previous move if they are equal, and otherwise counts their memory. */
    private @Nullable Name shared(@Nullable Name name, List<Long> previous) {
        if (name == null) {
            return null;
        }
        if (name.directories.equals(previous)) {
            return new Name(previous, name.hash);
        }
        bytes += (long) DIRECTORY_BYTES * name.directories.size();
        return name;
    }

    long bytes() {
        return isOverLimit ? MOVE_BYTES : bytes;
    }

    /** Returns the directories above {@code place} before the commit, or null if the entry did not exist then or they are unknown. */
    @Nullable
    List<Long> directoriesBefore(JournalEntry change, Place place) {
        return hasStart ? follow(change, place, false) : null;
    }

    /** Returns the directories above {@code place} after the commit, or null if the entry was deleted or they are unknown. */
    @Nullable
    List<Long> directoriesAfter(JournalEntry change, Place place) {
        return hasEnd ? follow(change, place, true) : null;
    }

    /** Follows the entry to its first or last name, then the lowest directory above it that moves beyond that moment, and so on. */
    private @Nullable List<Long> follow(JournalEntry change, Place place, boolean isForward) {
        if (isOverLimit) {
            return null;
        }
        if (moves.isEmpty() || place.directories().isEmpty()) {
            return place.directories();
        }
        List<Long> below = new ArrayList<>();
        Name name = Name.of(place);
        long inode = change.inode();
        long id = change.id();
        while (true) {
            List<Move> own = moves.getOrDefault(inode, List.of());
            long start = id;
            if (own.size() > MAX_MOVES_PER_INODE) {
                return null;
            }
            for (Move move : isForward ? own : own.reversed()) {
                Name source = isForward ? move.from : move.to;
                if (isBeyond(move, id, isForward) && source != null
                        && (Inodes.mayBeDirectory(inode) || source.matches(name))) {
                    name = isForward ? move.to : move.from;
                    id = move.id;
                    if (name == null) {
                        return null;
                    }
                }
            }
            List<Long> above = name.directories;
            // A directory of the path that has no move to follow was only created beyond that moment.
            if (above.size() >= Place.MAX_DIRECTORIES || (inode != change.inode() && id == start)) {
                return null;
            }
            int lowest = above.size() - 1;
            while (lowest >= 0 && !movesBeyond(above.get(lowest), id, isForward)) {
                lowest--;
            }
            below.addAll(0, above.subList(Math.max(lowest, 0), above.size()));
            if (lowest < 0) {
                return below;
            }
            inode = above.get(lowest);
        }
    }

    private boolean movesBeyond(long directory, long id, boolean isForward) {
        List<Move> own = moves.get(directory);
        return own != null && isBeyond(isForward ? own.getLast() : own.getFirst(), id, isForward);
    }

    private static boolean isBeyond(Move move, long id, boolean isForward) {
        return isForward ? move.id > id : move.id < id;
    }
}
