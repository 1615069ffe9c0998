package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hashing;
import io.nokv.load.posix.FileStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The rows of the text that a program prints. It turns the named groups of a {@link ListingFormat} into columns. */
final class ListingRows implements RowSource {
    static final int SAMPLE_LINES = 200;
    private static final Pattern ROUNDED = Pattern.compile("(\\d{1,6}(?:[.,]\\d{1,3})?) ?([BKMGTPE])\\w*",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern ID = Pattern.compile("\\d{1,10}");
    private static final Map<Integer, String> HASHES_BY_LENGTH = Map.of(32, "md5", 40, "sha1", 56, "sha224", 64,
            "sha256", 96, "sha384",
            128, "sha512");
    private static final Pattern COUNT = Pattern.compile(" *(?:Total Objects:|Found) (\\d{1,15}).*");
    /** The lines without an entry that can end a whole listing. */
    private static final Pattern FINAL_LINE = Pattern.compile(" *Total Size: .*|\\S+ 0");
    private static final String HARD_LINK = " link to ";

    private final TextLines lines;
    private final ListingFormat layout;
    private final InputOptions options;
    private final boolean trims;
    private final Set<String> groups;
    private final ListingNames names;
    private final ListingTimes times;
    private final ColumnNames columns = new ColumnNames();
    private final Set<String> notices = new LinkedHashSet<>();
    private List<@Nullable Object> values = new ArrayList<>();
    /** The directory whose entries ls -R is listing, as it was printed. */
    private String directory = "";
    private boolean atParagraph = true;
    private final UnlistedDirectories unlisted = new UnlistedDirectories();
    private long entries;
    private long announced;
    /** The column that the latest entry ends with, or -1 if it is none. */
    private int lastColumn;
    /** The latest line if it had no entry, or else null. */
    private @Nullable String otherLine;
    private boolean followsHeading;

    ListingRows(TextLines lines, ListingFormat layout, InputOptions options) {
        this.lines = lines;
        this.layout = layout;
        this.options = options;
        this.groups = layout.entry().namedGroups().keySet();
        this.trims = options.spaces() == InputOptions.Spaces.TRIM;
        List<String> sample = lines.firstLines(SAMPLE_LINES);
        long padded = sample.stream().filter(line -> !line.equals(withoutPadding(line))).count();
        if (options.spaces() == InputOptions.Spaces.REJECT && 2 * padded > sample.size()) {
            throw new InputException(
                    "the lines of the listing end with spaces; use " + options.example("spaces", "trim") + " or "
                            + options.example("spaces", "keep"));
        }
        this.names = new ListingNames(options, sample.stream().map(ListingRows::withoutPadding).toList());
        this.times = new ListingTimes(options, notices::add);
        columns.add(groups.contains("key") ? "key" : "path", 0);
        if (ListRows.isNulTerminated(lines)) {
            lines.terminateWith((byte) 0);
        }
    }

    /** Removes the spaces that a terminal or an editor may have added to a line. */
    static String withoutPadding(String line) {
        int end = line.length();
        while (end > 0 && Cells.isSpace((byte) line.charAt(end - 1))) {
            end--;
        }
        return line.substring(0, end);
    }

    @Override
    public InputFormat format() {
        return layout.format();
    }

    @Override
    public List<String> columns() {
        return columns.list();
    }

    @Override
    public List<String> notices() {
        return List.copyOf(notices);
    }

    @Override
    public @Nullable Row next() {
        for (byte[] bytes = lines.next(); bytes != null; bytes = lines.next()) {
            String line = trims ? withoutPadding(new String(bytes, ISO_8859_1)) : new String(bytes, ISO_8859_1);
            boolean startsParagraph = atParagraph;
            atParagraph = Cells.trim(bytes).length == 0;
            Matcher entry = layout.entry().matcher(line);
            otherLine = entry.matches() ? null : line;
            if (followsHeading && (otherLine == null || atParagraph || FINAL_LINE.matcher(line).matches())) {
                endHeading();
            }
            if (otherLine == null) {
                entries++;
                values = new ArrayList<>();
                try {
                    if (read(entry)) {
                        return row(entry);
                    }
                } catch (InputException e) {
                    return Row.malformed(lines.number(), String.valueOf(e.getMessage()));
                }
            } else if (format() == InputFormat.LS && line.endsWith(":")) {
                directory = line.substring(0, line.length() - 1);
                followsHeading = true;
                if (!startsParagraph) {
                    throw new InputException("line " + lines.number() + ": expected an empty line before the directory "
                            + Cells.show(bytes)
                            + "; if a name contains a line break, list with ls -b and use "
                            + options.example("escaped", "true"));
                }
            } else if (!atParagraph && !layout.ignored().matcher(line).matches()) {
                return Row.malformed(lines.number(), Cells.show(bytes) + " is not an entry in the output of "
                        + layout.command()
                        + "; it may be an error message, a title, or the rest of a name that contains a line break");
            } else {
                Matcher count = COUNT.matcher(line);
                announced += count.matches() ? Long.parseLong(count.group(1)) : 0;
            }
        }
        return null;
    }

    /** Records that ls has listed the directory of the latest heading. */
    private void endHeading() {
        followsHeading = false;
        unlisted.remove(Objects.equals(options.escaped(), true) ? ListingNames.unescape(directory) : directory);
    }

    private Row row(Matcher entry) {
        Row row = new Row(lines.number(), values);
        String mode = Objects.requireNonNullElse(group(entry, "mode"), "");
        lastColumn = mode.startsWith("h")
                ? -1
                : mode.startsWith("l")
                        ? columns.list().indexOf("target")
                        : groups.contains("algorithm") ? columns.list().indexOf("checksum") : 0;
        boolean isUnlisted = switch (format()) {
            case LS -> mode.startsWith("d");
            // Only a listing without -R starts with a count.
            case HDFS_LS -> mode.startsWith("d") && announced > 0;
            case AWS_S3_LS -> entry.group("time") == null;
            case MC_LS -> entry.group("key").endsWith("/") && entry.group("class") == null;
            default -> false;
        };
        if (isUnlisted && row.get(0) instanceof byte[] path) {
            unlisted.add(new String(path, ISO_8859_1), row);
        }
        return row;
    }

    @Override
    public InputEnd end() {
        InputEnd.Terminator terminator = lines.terminatorState(true);
        boolean isCut = otherLine != null && terminator != InputEnd.Terminator.PRESENT
                && !FINAL_LINE.matcher(otherLine).matches();
        return unlisted.end(otherLine == null ? terminator : InputEnd.Terminator.PRESENT, lastColumn,
                isCut ? "the listing ends inside a line" : InputEnd.shortfall(announced, entries));
    }

    private @Nullable String group(Matcher entry, String name) {
        return groups.contains(name) ? entry.group(name) : null;
    }

    private void put(String column, @Nullable Object value) {
        if (value != null) {
            columns.set(values, column, value instanceof String text ? text.getBytes(ISO_8859_1) : value,
                    lines.number());
        }
    }

    /** Sets the values of a row, and returns false if the line describes no entry of its own. */
    private boolean read(Matcher entry) {
        if (group(entry, "version") != null) {
            throw new InputException("the listing has object versions; list the bucket without --versions");
        }
        if (format() == InputFormat.MC_LS && entry.group("class") == null
                && lines.terminatorState(true) != InputEnd.Terminator.PRESENT) {
            // The class is optional, so its first letters would pass for a key.
            if (ListingFormat.STORAGE_CLASSES.stream().anyMatch(name -> name.startsWith(entry.group("key")))) {
                throw new InputException(
                        "the listing ends inside a storage class; if that is a key, end the line with a line break");
            }
        }
        String mode = group(entry, "mode");
        String path = group(entry, "path");
        if (path != null && mode != null && format() == InputFormat.TAR) {
            if (!putMember(path, mode)) {
                return true;
            }
        } else if (path != null && mode != null && format() == InputFormat.LS) {
            ListingNames.Name name = names.ofLs(directory, path, mode, group(entry, "size"));
            if (name == null) {
                return false;
            }
            put("path", name.path());
            put("target", name.target());
        } else if (path != null) {
            put("path", group(entry, "escaped") == null ? path : ListingNames.unescape(path));
        }
        put("key", group(entry, "key"));
        put("permissions", mode);
        putSize(entry);
        put("mtime", times.text(group(entry, "time"), group(entry, "zone"), group(entry, "lstime")));
        putOwner("uid", "owner", group(entry, "owner"));
        putOwner("gid", "group", group(entry, "group"));
        put("replication", group(entry, "replication"));
        put("storage_class", group(entry, "class"));
        putHash(group(entry, "hash"), group(entry, "algorithm"));
        return true;
    }

    /** Sets the name of a member of an archive. Returns false for a hard link, which takes all other values from the member that it names. */
    private boolean putMember(String text, String mode) {
        char type = mode.charAt(0);
        ListingNames.Name name = type == 'h' || type == 'l'
                ? ListingNames.split(text, type == 'h' ? HARD_LINK : ListingNames.ARROW)
                : new ListingNames.Name(text, null);
        put("path", ListingNames.unescape(name.path()));
        String target = name.target() == null ? null : ListingNames.unescape(name.target());
        put("target", type == 'l' ? target : null);
        if (type != 'd') {
            // An archive has no inode numbers, so a hash of the file's first name stands in.
            String first = type == 'h' && target != null ? target : ListingNames.unescape(name.path());
            put("inode", Hashing.farmHashFingerprint64()
                    .hashString(first.substring(first.startsWith("./") ? 2 : first.startsWith("/") ? 1 : 0), ISO_8859_1)
                    .asLong());
        }
        return type != 'h';
    }

    private void putSize(Matcher entry) {
        put("size", group(entry, "size"));
        String major = group(entry, "major");
        if (major != null) {
            put("rdev", FileStatus.deviceNumber(Integer.parseInt(major), Integer.parseInt(entry.group("minor"))));
        }
        String text = group(entry, "rounded");
        if (text == null) {
            return;
        }
        Matcher size = ROUNDED.matcher(text);
        if (!size.matches()) {
            throw new InputException("expected a size such as 4.9K, but found " + Cells.show(text));
        }
        int power = "BKMGTPE".indexOf(Character.toUpperCase(size.group(2).charAt(0)));
        put(power == 0 ? "size" : "rounded_size",
                Math.round(Math.scalb(Double.parseDouble(size.group(1).replace(',', '.')), 10 * power)));
        if (power > 0) {
            notices.add("the listing has rounded sizes, which apply only to new files; for exact sizes, list "
                    + (format() == InputFormat.MC_LS ? "with --json" : "without the option for readable sizes"));
        }
    }

    private void putOwner(String idColumn, String nameColumn, @Nullable String text) {
        put(text != null && ID.matcher(text).matches() ? idColumn : nameColumn, text);
    }

    private void putHash(@Nullable String hash, @Nullable String algorithm) {
        if (hash != null) {
            put("type", "file");
            put("checksum", hash);
            put(algorithm == null
                    ? requireNonNull(HASHES_BY_LENGTH.get(hash.length()))
                    : KnownColumns.normalize(algorithm.replace("SHA2-", "SHA")), hash);
        }
    }
}
