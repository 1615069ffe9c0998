package io.nokv.sqlline;

import io.nokv.jdbc.CopyClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sqlline.Commands;

/** psql's {@code \copy}, which runs COPY with a local file. */
record CopyCommand(String sql, boolean isFrom, @Nullable Path file) {
    private static final String FILE = "\\s*(?:'((?:[^']|'')*+)'|([^\\s;']+))(.*?)[\\s;]*";
    private static final Pattern NAME = Pattern.compile("\\\\copy\\b", Pattern.CASE_INSENSITIVE);
    private static final Pattern REST = Pattern.compile(FILE, Pattern.DOTALL);
    /** Finds the quoted texts, the parentheses, and the words that give the direction. */
    private static final Pattern PARTS = Pattern.compile("\"[^\"]*\"|'[^']*'|[()]|(?<![\\w$.])(from|to)(?![\\w$])",
            Pattern.CASE_INSENSITIVE);
    private static final String USAGE = "write \\copy TABLE FROM 'FILE' [OPTIONS], or \\copy TABLE|(QUERY) TO 'FILE'|STDOUT [OPTIONS]";

    static boolean matches(String command) {
        return NAME.matcher(command).lookingAt();
    }

    /** Parses a command. The file is null for the standard output. */
    static CopyCommand parse(String command) throws ScriptException {
        int depth = 0;
        for (Matcher part = PARTS.matcher(command); part.find();) {
            depth += part.group().equals("(") ? 1 : part.group().equals(")") ? -1 : 0;
            if (depth != 0 || part.group(1) == null) {
                continue;
            }
            Matcher rest = REST.matcher(command.substring(part.end()));
            boolean isFrom = part.group().equalsIgnoreCase("from");
            String word = !rest.matches()
                    ? "stdin"
                    : Objects.requireNonNullElse(rest.group(2), "").toLowerCase(Locale.ROOT);
            boolean isOutput = List.of("stdout", "pstdout").contains(word);
            if (List.of("stdin", "pstdin", "program").contains(word) || (isFrom && isOutput)) {
                break;
            }
            return new CopyCommand(command.substring(1, part.end()) + (isFrom ? " STDIN " : " STDOUT ") + rest.group(3),
                    isFrom,
                    isOutput
                            ? null
                            : Path.of(Commands
                                    .expand(word.isEmpty() ? rest.group(1).replace("''", "'") : rest.group(2))));
        }
        throw new ScriptException("cannot parse the command; " + USAGE);
    }

    /** Returns the number of rows. */
    long run(Connection connection, OutputStream output) throws SQLException, IOException {
        CopyClient copies = new CopyClient(connection);
        if (file == null) {
            return copies.copyOut(sql, output);
        } else if (isFrom) {
            try (InputStream in = Files.newInputStream(file)) {
                return copies.copyIn(sql, in);
            }
        }
        connection.prepareStatement(sql).close(); // A wrong statement must not truncate the file.
        try (OutputStream out = Files.newOutputStream(file)) {
            return copies.copyOut(sql, out);
        }
    }
}
