package io.nokv.sqlline;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The backslash commands of psql for which the shell has an equivalent. */
final class PsqlCommands {
    private static final Pattern COMMAND = Pattern.compile("\\\\([a-z?]+)\\+?(?:\\s+(\\w+))?\\s*;?");
    private static final Pattern DESCRIBE = Pattern.compile("\\\\d\\+?\\s+([^\\s;][^;]*?)\\s*;?");
    private static final Pattern LIST = Pattern.compile("\\\\dt?\\s*;?");
    private static final Pattern EXPANDED = Pattern.compile("\\\\x(?:\\s+(on|off|auto))?\\s*;?");

    private PsqlCommands() {}

    /** Returns the table of {@code \d TABLE}, or null for any other command. */
    static @Nullable String describedTable(String command) {
        Matcher parts = DESCRIBE.matcher(command);
        return parts.matches() ? parts.group(1) : null;
    }

    /** Returns whether a command is {@code \dt}, or {@code \d} without a table. */
    static boolean listsTables(String command) {
        return LIST.matcher(command).matches();
    }

    /** Returns the argument of {@code \x}, which is empty if it has none. Returns null for any other command. */
    static @Nullable String expandedMode(String command) {
        Matcher parts = EXPANDED.matcher(command);
        return parts.matches() ? Objects.requireNonNullElse(parts.group(1), "") : null;
    }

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
