package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nokv.load.input.InputException;
import io.nokv.load.tree.BytePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Detects the file systems that are mounted or unmounted below a directory. Neither causes an event of inotify. */
final class MountTable {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final int MOUNT_POINT_FIELD = 4;
    private static final Set<String> KERNEL_TYPES = Set.of("proc", "sysfs", "devtmpfs", "devpts", "cgroup", "cgroup2",
            "debugfs", "tracefs", "securityfs", "configfs", "selinuxfs", "pstore", "bpf", "efivarfs", "fusectl",
            "mqueue",
            "binfmt_misc", "nsfs", "nfsd", "rpc_pipefs");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** The mounts at each path, as the table's fields that identify them. */
    private volatile Map<String, String> mounts = Map.of();
    private volatile Set<String> aliases = Set.of();

    /**
     * Returns the paths whose mounts have changed since the last call.
     *
     * @param top the absolute path of the directory, without symlinks; like the results, one of the {@link BytePaths}
     */
    Set<String> changes(String top) {
        String prefix = top.endsWith("/") ? top : top + "/";
        Map<String, String> current = new HashMap<>();
        Map<String, String> origins = new HashMap<>();
        int topLength = 0;
        for (String line : read().split("\n", -1)) {
            String[] fields = line.split(" ", MOUNT_POINT_FIELD + 2);
            String point = fields.length > MOUNT_POINT_FIELD ? unescape(fields[MOUNT_POINT_FIELD]) : "";
            if (point.length() > prefix.length() && point.startsWith(prefix)) {
                current.merge(point.substring(prefix.length()), fields[0] + " " + fields[2] + " " + fields[3] + "\n",
                        String::concat);
                origins.put(point.substring(prefix.length()), origin(fields, ""));
            } else if (point.length() >= topLength && !point.isEmpty()
                    && (point.equals("/") || BytePaths.isWithin(top, point))) {
                topLength = point.length();
                origins.put("", origin(fields, top.substring(topLength)));
            }
        }
        Set<String> changed = new HashSet<>(mounts.keySet());
        changed.addAll(current.keySet());
        changed.removeIf(path -> current.getOrDefault(path, "").equals(mounts.get(path)));
        mounts = current;
        aliases = aliasesOf(origins);
        return changed;
    }

    /** Returns the device and the path within its file system, such as {@code 8:1/srv/data}, of a path below a mount point. */
    private static String origin(String[] fields, String below) {
        return (fields[2] + unescape(fields[3]) + "/" + below).replaceAll("/+(?=/|\\z)", "");
    }

    private Set<String> aliasesOf(Map<String, String> origins) {
        Map<String, List<String>> points = new HashMap<>();
        origins.forEach((point, origin) -> points.computeIfAbsent(origin, _ -> new ArrayList<>()).add(point));
        Set<String> found = new HashSet<>();
        origins.forEach((point, origin) -> {
            for (String above = origin; !above.isEmpty(); above = BytePaths.parent(above)) {
                for (String other : points.getOrDefault(above, List.of())) {
                    String second = (other + origin.substring(above.length())).replaceFirst("^/", "");
                    if (!other.equals(point) && mountPointOf(second).equals(other)) {
                        found.add(point.isEmpty() ? other : point);
                        break;
                    }
                }
            }
        });
        return found;
    }

    /** Returns the mount points that give a part of the tree a second path, as {@code b} after {@code mount --bind a b}. */
    Set<String> aliases() {
        return aliases;
    }

    /** Returns the mount point at or above a path, or the top directory if there is none. Thread-safe. */
    String mountPointOf(String path) {
        String at = path;
        while (!at.isEmpty() && !mounts.containsKey(at)) {
            at = BytePaths.parent(at);
        }
        return at;
    }

    Set<String> mountPoints() {
        return mounts.keySet();
    }

    /** Returns the mount points of the kernel's own file systems, such as {@code /proc}, below a directory without symlinks. */
    static Set<String> kernelMounts(String top) {
        String prefix = top.endsWith("/") ? top : top + "/";
        Set<String> points = new HashSet<>();
        for (String line : read().split("\n", -1)) {
            List<String> fields = List.of(line.split(" ", -1));
            String point = fields.size() > MOUNT_POINT_FIELD ? unescape(fields.get(MOUNT_POINT_FIELD)) : "";
            if (point.length() > prefix.length() && point.startsWith(prefix)) {
                // A later mount at the same path covers the earlier one.
                points.remove(point.substring(prefix.length()));
                if (KERNEL_TYPES.contains(fields.get(fields.indexOf("-") + 1))) {
                    points.add(point.substring(prefix.length()));
                }
            }
        }
        return points;
    }

    private static String read() {
        try {
            return Files.readString(TABLE, ISO_8859_1);
        } catch (IOException e) {
            throw new InputException("cannot read the table of mounts in " + TABLE + ": " + e, e);
        }
    }

    private static String unescape(String field) {
        return ESCAPE.matcher(field).replaceAll(
                octal -> Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(octal.group(1), 8))));
    }
}
