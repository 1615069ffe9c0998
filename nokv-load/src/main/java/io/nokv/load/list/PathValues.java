package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileType;
import io.nokv.load.input.AdaptedRows;
import io.nokv.load.input.Cells;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parser for the paths of one file. Paths are handled as ISO 8859-1 strings here, so that each character is one byte. */
final class PathValues {
    private static final Pattern URL_PREFIX = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*://[^/]*/");
    private static final Pattern TOTAL = Pattern.compile("(?i)(grand |sub)?totals?:?|sum:?");

    /** A drive or a server of Windows. */
    private static final Pattern WINDOWS_ROOT = Pattern.compile("[A-Za-z]:\\\\|\\\\\\\\[^\\\\/]+\\\\");

    private final InputOptions options;
    private final InputFormat format;
    private final String scheme;
    private final boolean objectKeys;
    private final String prefix;
    /** The latest path, with its prefix. */
    private String decoded = "";

    PathValues(AdaptedRows source, boolean objectKeys, InputOptions options) {
        this.options = options;
        this.format = source.format();
        this.scheme = source.specificFormat() == InputFormat.GCS_INVENTORY ? "gs://" : "s3://";
        this.objectKeys = objectKeys;
        String given = withSlashes(new String(options.stripPrefix().getBytes(UTF_8), ISO_8859_1));
        this.prefix = given.isEmpty() || given.endsWith("/") ? given : given + "/";
    }

    /** Rejects values that are probably not meant as they are written. */
    void requireName(Object value) {
        if (value instanceof Cells.Padded) {
            throw new InvalidValue("the path " + Cells.show(value) + " starts or ends with a space; use "
                    + options.example("spaces", "trim") + " or " + options.example("spaces", "keep"));
        }
        if (value instanceof List || value instanceof Map || value instanceof Boolean) {
            throw InvalidValue.expected("a path", value);
        }
    }

    /** Sets the path of an entry, and its type where the path shows it. */
    void read(byte @Nullable [] directory, byte[] name, PathEntry entry) {
        String written = new String(name, ISO_8859_1);
        if (directory != null) {
            String parent = new String(directory, ISO_8859_1);
            written = parent + (parent.endsWith("/") ? "" : "/") + written;
        }
        if (written.isEmpty()) {
            throw new InvalidValue("the \"path\" is missing");
        }
        if ((format == InputFormat.CSV || format == InputFormat.TSV) && written.length() < 13
                && TOTAL.matcher(written).matches()) {
            throw new InvalidValue("the row " + show(written) + " looks like a total, not a path; delete it,"
                    + " or write ./" + written
                    + " for a file of this name");
        }
        decoded = withSlashes(decode(written));
        String path = withoutPrefix(decoded);
        if (objectKeys) {
            ObjectKeys.apply(path.getBytes(ISO_8859_1), entry);
            return;
        }
        path = path.equals(".") ? "" : path.substring(path.startsWith("./") ? 2 : path.startsWith("/") ? 1 : 0);
        if (path.isEmpty() || path.endsWith("/")) {
            if (entry.type != null && !entry.isDirectory()) {
                throw new InvalidValue(show(decoded) + " must be a DIRECTORY, but is a " + entry.type);
            }
            entry.type = FileType.DIRECTORY;
        }
        entry.path = (path.endsWith("/") ? path.substring(0, path.length() - 1) : path).getBytes(ISO_8859_1);
        String problem = path.isEmpty() ? null : TreePaths.problem(entry.path);
        if (problem != null) {
            Matcher url = URL_PREFIX.matcher(path);
            throw new InvalidValue(Rejection.Kind.INVALID_PATH, "cannot load the path " + show(decoded) + ": " + problem
                    + (url.lookingAt() ? "; use " + options.example("strip_prefix", url.group()) : ""));
        }
    }

    /** Returns the URI that the latest path is, or that it has as a key of {@code bucket}. Returns an empty string if there is none. */
    String location(@Nullable String bucket) {
        boolean isUrl = !prefix.isEmpty() && URL_PREFIX.matcher(decoded).lookingAt();
        if (!options.baseUrl().isEmpty()) {
            String path = new String(decoded.getBytes(ISO_8859_1), UTF_8);
            return options.baseUrl() + "/" + URLEncoder.encode(path, UTF_8).replace("+", "%20").replace("%2F", "/");
        }
        if (!isUrl && bucket == null) {
            return "";
        }
        return (isUrl ? "" : scheme + bucket + "/") + new String(decoded.getBytes(ISO_8859_1), UTF_8);
    }

    /** Converts an absolute path of Windows. The drive or the server becomes the first name. */
    private String withSlashes(String path) {
        boolean isWindows = path.indexOf('\\') >= 0 && !objectKeys && !format.isListing()
                && WINDOWS_ROOT.matcher(path).lookingAt();
        return isWindows ? path.substring(path.startsWith("\\") ? 1 : 0).replace('\\', '/') : path;
    }

    private String decode(String path) {
        if (format == InputFormat.HDFS) {
            return path.replace("%x0D%x0A", "\r\n").replace("%x0A", "\n");
        }
        try {
            return format == InputFormat.S3_INVENTORY ? URLDecoder.decode(path, ISO_8859_1) : path;
        } catch (IllegalArgumentException _) {
            throw new InvalidValue("the key " + show(path) + " is not URL-encoded, which an S3 Inventory requires");
        }
    }

    private String withoutPrefix(String path) {
        if (path.startsWith(prefix)) {
            return path.substring(prefix.length());
        }
        if (!objectKeys && prefix.equals(path + "/")) {
            return "";
        }
        throw new InvalidValue(Rejection.Kind.INVALID_PATH,
                "the path " + show(path) + " does not start with " + show(prefix));
    }

    private static String show(String path) {
        return Cells.show(path.getBytes(ISO_8859_1));
    }
}
