package io.nokv.server.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A password in the first line of a file: command lines are seen by everybody on the machine. */
public final class PasswordFile {
    private PasswordFile() {}

    /** IOException naming the file when there is none. */
    public static String read(Path file) throws IOException {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw new IOException("cannot read " + file, e);
        }
        String first = text.lines().findFirst().orElse("").stripTrailing();
        if (first.isEmpty()) {
            throw new IOException(file + " has no password in its first line");
        }
        return first;
    }
}
