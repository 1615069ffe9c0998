package io.nokv.gateway.fuse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The translation between the stored uids or gids and those that the kernel sees. The kernel rejects writes to an inode whose owner or group has no
 * mapping in the user namespace, so such an id is shown as that of the mounting user.
 *
 * @param own the id of the mounting user inside the namespace
 * @param ranges the ids that the namespace maps
 * @param showsAllAsOwn whether every stored id is shown as {@code own}
 */
record IdMapping(int own, List<Range> ranges, boolean showsAllAsOwn) {
    /** A line of {@code uid_map} or {@code gid_map}. */
    record Range(long inside, long outside, long count) {
        boolean contains(int id) {
            long unsigned = Integer.toUnsignedLong(id);
            return unsigned >= inside && unsigned - inside < count;
        }
    }

    private static final List<Range> INITIAL = List.of(new Range(0, 0, 0xFFFF_FFFFL));

    static IdMapping ofUsers() throws IOException {
        return read("uid_map", (int) Linux.call("geteuid"));
    }

    static IdMapping ofGroups() throws IOException {
        return read("gid_map", (int) Linux.call("getegid"));
    }

    private static IdMapping read(String name, int own) throws IOException {
        Path file = Path.of("/proc/self", name);
        // A kernel without user namespaces lacks the file.
        return new IdMapping(own, Files.exists(file) ? parse(Files.readAllLines(file)) : INITIAL, false);
    }

    private static List<Range> parse(List<String> lines) {
        return lines.stream().map(line -> line.trim().split(" +", -1)).map(
                fields -> new Range(Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2])))
                .toList();
    }

    IdMapping showingAllAsOwn() {
        return new IdMapping(own, ranges, true);
    }

    /** Returns whether the process is in the machine's own user namespace. */
    boolean isInitial() {
        return ranges.equals(INITIAL);
    }

    /** Returns whether the mounting user is root of the machine, or of a system container, which maps root as part of a range. */
    boolean isRoot() {
        return own == 0 && ranges.stream().anyMatch(range -> range.inside == 0 && range.count > 1);
    }

    /** Returns the id that the kernel sees for a stored id. */
    int shown(int stored) {
        return isReplaced(stored) ? own : stored;
    }

    /** Returns the id to store for an id of the kernel. A rootless container maps its user alone, and that user's entries get the id from outside. */
    int stored(int shown) {
        if (shown == own) {
            for (Range range : ranges) {
                if (range.count == 1 && range.contains(own)) {
                    return (int) range.outside;
                }
            }
        }
        return shown;
    }

    /** Returns whether the namespace has an id. */
    boolean maps(int id) {
        return ranges.stream().anyMatch(range -> range.contains(id));
    }

    private boolean isReplaced(int stored) {
        if (showsAllAsOwn || (stored != own && stored == stored(own))) {
            return true;
        }
        for (Range range : ranges) {
            if (range.contains(stored)) {
                return false;
            }
        }
        return !isInitial();
    }
}
