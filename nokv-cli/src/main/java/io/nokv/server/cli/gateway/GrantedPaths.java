package io.nokv.server.cli.gateway;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.gateway.fuse.FuseMount;
import io.nokv.sqlline.ControlCharacters;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directories that a user can mount in place of a hidden one. */
final class GrantedPaths {
    private static final int MAX_COMMANDS = 20;
    private static final String OPTION = "--path";
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    private GrantedPaths() {}

    /** Returns the sorted paths of the existing directories that are granted to the connection's user. It is empty if the user reads the whole mount. */
    static List<String> of(Connection connection, String mount) throws SQLException {
        TreeSet<String> paths = new TreeSet<>();
        try (PreparedStatement query = connection.prepareStatement("SELECT superuser, mount, directory,"
                + " PATH_OF(mount, directory) FROM TABLE(USERS()) WHERE mount = ? OR superuser = 'YES'")) {
            query.setString(1, mount);
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    // Only a superuser receives the rows of other users.
                    if ("YES".equals(rows.getString(1)) || rows.getObject(3) == null) {
                        return List.of();
                    }
                    String path = rows.getString(4);
                    if (path != null && !path.startsWith("/.trash/")) {
                        paths.add(path);
                    }
                }
            }
        }
        return List.copyOf(paths);
    }

    /** Returns those of the granted paths that are below {@code root}. */
    static FuseMount.Grants below(String root, List<String> paths) {
        List<FileName> prefix = names(root);
        return new FuseMount.Grants(prefix, paths.stream().map(GrantedPaths::names)
                .filter(path -> path.size() > prefix.size() && path.subList(0, prefix.size()).equals(prefix))
                .map(path -> path.subList(prefix.size(), path.size())).toList());
    }

    private static List<FileName> names(String path) {
        return Stream.of(path.split("/", -1)).filter(name -> !name.isEmpty())
                .map(name -> FileName.of(NameEscapes.unescape(name))).toList();
    }

    /** Returns a line for each path, which repeats a command line with that path. Each line follows a line break. */
    static String commands(List<String> arguments, List<String> paths) {
        List<String> words = new ArrayList<>(List.of("nokv"));
        boolean isValue = false;
        for (String argument : arguments) {
            if (!isValue && !argument.equals(OPTION) && !argument.startsWith(OPTION + "=")) {
                words.add(quoted(argument));
            }
            isValue = argument.equals(OPTION);
        }
        StringBuilder lines = new StringBuilder();
        paths.stream().limit(MAX_COMMANDS)
                .forEach(path -> lines.append("\n  " + String.join(" ", words) + " " + OPTION + " "
                        + quoted(ControlCharacters.escape(path))));
        if (paths.size() > MAX_COMMANDS) {
            lines.append("\nnokv user list shows all " + paths.size() + " directories");
        }
        return lines.toString();
    }

    private static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
