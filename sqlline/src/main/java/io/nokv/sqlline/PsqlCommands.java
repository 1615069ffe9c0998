package io.nokv.sqlline;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The backslash commands of psql for which the shell has an equivalent. */
final class PsqlCommands {
    private static final Pattern COMMAND = Pattern.compile("\\\\([a-z?]+)\\+?(?:\\s+(\\w+))?\\s*;?");

    private PsqlCommands() {}

    /** Returns the equivalent shell command, or the text itself if it has none. */
    static String translate(String command) {
        Matcher parts = COMMAND.matcher(command);
        if (!parts.matches()) {
            return command;
        }
        if (parts.group(2) != null) {
            return parts.group(1).equals("d") ? "!describe " + parts.group(2) : command;
        }
        return switch (parts.group(1)) {
            case "q", "quit" -> "!quit";
            case "?" -> "!help";
            case "d", "dt" -> "!tables";
            default -> command;
        };
    }
}
