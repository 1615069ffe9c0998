package io.nokv.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The check that a local path is not a URL. The file system would take {@code s3://bucket/x} for a path below a directory named "s3:". */
public final class LocalPath {
    /** Hadoop's tools and {@code java.io.File} also write URLs with a single slash. */
    private static final Pattern URL = Pattern.compile("(?i)[a-z][a-z0-9+.-]*://|(file|hdfs|s3a?|gs):/|jdbc:\\w+:");

    private LocalPath() {}

    /**
     * Returns the error message if {@code value} is a URL or starts with an unexpanded {@code ~}, or null.
     *
     * @param subject the option or field, which starts the message
     */
    public static @Nullable String rejection(String subject, String value) {
        // A directory named ~ can hold the data that an earlier release has written there.
        if ((value.equals("~") || value.startsWith("~/")) && !Files.isDirectory(Path.of("~"))) {
            return subject + " must not start with ~, which only a shell expands, but is " + value
                    + "; specify the full path, or start it with ./ for a directory named ~";
        }
        if (!URL.matcher(value).lookingAt()) {
            return null;
        }
        // The user part and the query of a URL can hold a password.
        String shown = value.replaceFirst("//[^/]*@", "//").replaceFirst("(?s)[?;].*", "");
        return subject + " must be a local path, but is the URL " + shown
                + "; specify a path on this machine, and start it with ./ if it only looks like a URL";
    }

    /** Returns the value of a configuration field, or throws {@link ConfigException} with its {@link #rejection}. */
    static String field(String name, String value) {
        String rejection = rejection("field \"" + name + "\"", value);
        if (rejection != null) {
            throw new ConfigException(name, rejection);
        }
        return value;
    }
}
