package io.nokv.server.cli;

import java.io.File;
import org.jspecify.annotations.Nullable;

/** The commands that newcomers know from other tools, each with the way to do that in NoKV. */
final class WrongGuesses {
    private WrongGuesses() {}

    /**
     * Returns the hint for a word that is no command, or null if there is none.
     *
     * @param parent the qualified name of the command before the word
     */
    static @Nullable String hint(String parent, String word) {
        if (parent.equals("nokv mount")) {
            return word.contains("/") || word.equals(".") || new File(word).isDirectory()
                    ? "To mount the files on a directory, run: nokv fuse " + word
                    : null;
        }
        return !parent.equals("nokv") ? null : switch (word) {
            case "ls", "list", "tree" ->
                "To list a directory, run: nokv sql -e \"SELECT name, type, size FROM READDIRPLUS('/')\"";
            case "du", "df" -> "To sum directories, run: nokv sql -e \"SELECT path, files, bytes FROM DU('/', 1)\"";
            case "find", "search", "locate", "query" ->
                "To find files, run: nokv sql -e \"SELECT path, source_path FROM files WHERE name LIKE '%.log'\"";
            case "index", "scan" -> "To index a directory or a bucket, run: nokv import DIR --same-path";
            case "add" -> "To version a folder, run: nokv track DIR";
            case "commit" -> "To publish the changes of a tracked folder, run: nokv push";
            case "checkout", "clone" -> "To get a version of a dataset, run: nokv pull";
            case "diff" -> "To list your changes, run: nokv status. To compare two versions, run: nokv snapshot diff";
            case "serve", "start", "console", "ui" -> "To start the server and its console, run: nokv server";
            default -> null;
        };
    }
}
