package io.nokv.server.cli.support;

import io.nokv.server.access.PasswordFile;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** The input of passwords, which never appear on a command line. */
public final class Passwords {
    private Passwords() {}

    /** Returns the first line of a file. */
    public static String read(Path file) {
        try {
            return PasswordFile.read(file);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
    }

    /** Prompts on a terminal, twice for a new password. Otherwise reads the first line of standard input. */
    public static String read(Terminal terminal, boolean isNew) {
        Console console = terminal.interactiveInput() ? System.console() : null;
        String password = console == null ? firstLine(terminal) : typed(console, isNew);
        if (password.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the password is empty; pass it as the first line of standard input");
        }
        return password;
    }

    private static String typed(Console console, boolean isNew) {
        char[] first = console.readPassword("Password: ");
        if (isNew && !Arrays.equals(first, console.readPassword("Again: "))) {
            throw new CommandFailure(ExitCode.USAGE, "the passwords do not match");
        }
        return first == null ? "" : new String(first);
    }

    private static String firstLine(Terminal terminal) {
        try {
            InputStream in = terminal.in();
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
                line.write(c);
            }
            return line.toString(StandardCharsets.UTF_8).stripTrailing();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED,
                    "cannot get the password: the input cannot be read: " + e.getMessage());
        }
    }
}
