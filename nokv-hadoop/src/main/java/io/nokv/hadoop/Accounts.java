package io.nokv.hadoop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/** The names of the local users or groups. NoKV stores numeric ids, and Hadoop uses names. An id without a name appears as its number. Immutable. */
final class Accounts {
    static final Accounts USERS = new Accounts(Path.of("/etc/passwd"));
    static final Accounts GROUPS = new Accounts(Path.of("/etc/group"));

    private final Path file;
    private final Map<Integer, String> names = new HashMap<>();
    private final Map<String, Integer> ids = new HashMap<>();
    private final Map<String, Integer> primaryGroups = new HashMap<>();

    private Accounts(Path file) {
        this.file = file;
        for (String line : read(file).split("\n", -1)) {
            String[] fields = line.split(":", -1);
            if (fields.length > 3) {
                parse(fields[2]).ifPresent(id -> {
                    names.putIfAbsent(id, fields[0]);
                    ids.putIfAbsent(fields[0], id);
                });
                parse(fields[3]).ifPresent(gid -> primaryGroups.putIfAbsent(fields[0], gid));
            }
        }
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException noAccounts) {
            return ""; // Windows and minimal containers lack the file.
        }
    }

    private static OptionalInt parse(String digits) {
        try {
            return OptionalInt.of(Integer.parseUnsignedInt(digits));
        } catch (NumberFormatException notAnId) {
            return OptionalInt.empty();
        }
    }

    String name(int id) {
        String name = names.get(id);
        return name == null ? Integer.toUnsignedString(id) : name;
    }

    /** Returns the id that a name or a number stands for. */
    int id(String name) throws IOException {
        Integer id = ids.get(name);
        return id != null
                ? id
                : parse(name).orElseThrow(() -> new IOException(file + " has no \"" + name + "\"; use a numeric id"));
    }

    static boolean exists(String user) {
        return USERS.ids.containsKey(user);
    }

    /** Returns the uid for the new files of a user, or 0 if the user has no local account. */
    static int uidOf(String user) {
        return USERS.ids.getOrDefault(user, 0);
    }

    /** Returns the gid for the new files of a user, or 0 if the user has no local account. */
    static int gidOf(String user) {
        return USERS.primaryGroups.getOrDefault(user, 0);
    }
}
