package io.nokv.load.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreePaths;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changed paths of a source from a stream, such as a file system's change log. A record is a path, or a JSON object with {@code path} and, for
 * a rename, {@code from}.
 *
 * @param prefixes the absolute paths of the source as {@link BytePaths}, each with a final slash
 * @param separator ends a record: a line feed or NUL
 */
public record LineEvents(InputStream in, List<String> prefixes, char separator, Hints hints, Consumer<String> notices)
        implements
            Runnable {
    private static final int MAX_RECORD_BYTES = 64 << 10;
    private static final String BYTE_ORDER_MARK = BytePaths.of("\uFEFF".getBytes(UTF_8));
    private static final Pattern LUSTRE_RECORD = Pattern
            .compile("\\d+ \\d\\d[A-Z]+ +[\\d:.]+ [\\d.]+ 0x\\p{XDigit}+ t=\\[");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Reads to the end of the stream, and then ends the hints. */
    @Override
    public void run() {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        try {
            InputStream buffered = new BufferedInputStream(in);
            for (int b = buffered.read(); b >= 0; b = buffered.read()) {
                if (b == separator) {
                    accept(BytePaths.of(record.toByteArray()));
                    record.reset();
                } else if (record.size() <= MAX_RECORD_BYTES) {
                    record.write(b);
                }
            }
            accept(BytePaths.of(record.toByteArray()));
        } catch (IOException e) {
            notices.accept("cannot read the changed paths: " + e.getMessage());
            hints.lose();
        } finally {
            hints.end();
        }
    }

    private void accept(String raw) {
        String record = raw.startsWith(BYTE_ORDER_MARK) ? raw.substring(BYTE_ORDER_MARK.length()) : raw;
        if (separator == '\n' && record.endsWith("\r")) {
            record = record.substring(0, record.length() - 1);
        }
        if (record.length() > MAX_RECORD_BYTES) {
            unreadable(record, "it is longer than " + MAX_RECORD_BYTES + " bytes");
        } else if (record.startsWith("{")) {
            acceptJson(record);
        } else if (LUSTRE_RECORD.matcher(record).lookingAt()) {
            unreadable(record, "it is a raw record of Lustre's changelog; convert its FIDs to paths with lfs fid2path");
        } else if (!record.isEmpty()) {
            add(relative(record));
        }
    }

    private void acceptJson(String record) {
        JsonNode event;
        try {
            event = JSON.readTree(BytePaths.bytes(record));
        } catch (IOException _) {
            unreadable(record, "it is not valid JSON; put ./ before a path that starts with {");
            return;
        }
        if (!event.path("path").isTextual() || (event.hasNonNull("from") && !event.get("from").isTextual())) {
            unreadable(record, "it needs the text \"path\", and for a rename the text \"from\"");
            return;
        }
        String path = relative(BytePaths.of(event.get("path").textValue().getBytes(UTF_8)));
        String from = event.hasNonNull("from")
                ? relative(BytePaths.of(event.get("from").textValue().getBytes(UTF_8)))
                : null;
        if (path != null && from != null && !path.isEmpty() && !from.isEmpty()) {
            hints.move(withoutSlash(from), withoutSlash(path));
        } else {
            add(path);
            add(from);
        }
    }

    private void add(@Nullable String path) {
        if (path != null) {
            hints.add(withoutSlash(path), path.isEmpty() || path.endsWith("/"));
        }
    }

    private static String withoutSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /** Returns null for a path outside the source, which a log of a whole file system has many of. For the top directory, it adds the hint itself. */
    private @Nullable String relative(String given) {
        String prefix = prefixes.stream().filter((given + "/")::startsWith).findFirst().orElse(prefixes.getFirst());
        if (given.equals(withoutSlash(prefix))) {
            if (prefix.startsWith("/")) {
                hints.add("", false);
            }
            return null;
        }
        if (!given.startsWith(prefix) && (given.startsWith("/") || given.startsWith("s3://"))) {
            return null;
        }
        String path = given.startsWith(prefix)
                ? given.substring(prefix.length())
                : given.startsWith("./") ? given.substring(2) : given;
        String problem = path.isEmpty() ? null : TreePaths.problem(BytePaths.bytes(withoutSlash(path)));
        if (problem != null) {
            unreadable(given, problem);
            return null;
        }
        return path;
    }

    /** The record may stand for a change, which only a comparison can find now. */
    private void unreadable(String record, String cause) {
        notices.accept(
                "cannot use the changed path \"" + BytePaths.shown(record.substring(0, Math.min(200, record.length())))
                        + "\": " + cause);
        hints.discardEvent();
    }
}
