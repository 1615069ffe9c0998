package io.nokv.load.list;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.input.AdaptedRows;
import io.nokv.load.input.Cells;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.Row;
import io.nokv.load.list.ColumnMapping.Column;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts the rows of one file to entries. The fields of this class describe the latest row. */
final class EntryParser {
    static final byte[] NO_DEVICE = {};
    private static final long MAX_ID = 0xFFFF_FFFFL;

    private final ColumnMapping mapping;
    private final InputOptions options;
    private final PathValues paths;
    private final TimeValues times;
    private final ModeValues modes;
    private final boolean escaped;
    private final boolean decimalCommas;
    private final boolean hdfs;
    private final boolean isOfFind;
    private final boolean isWrittenByNokv;
    final OfferedFacts facts;
    private final Set<PathField> seen = EnumSet.noneOf(PathField.class);

    /** The column whose value is being parsed, or null. */
    @Nullable
    Column column;
    @Nullable
    Object path;
    @Nullable
    String mount;
    /** Whether the row comes from an export and announces further rows. */
    boolean expectsMore;
    /** Whether the row is an old version or a delete marker of an S3 Inventory. */
    boolean obsolete;
    /** The device within which the inode number is unique; empty if the list has none. */
    byte[] device = NO_DEVICE;
    private @Nullable Object directory;
    private @Nullable FileType impliedType;
    private ContentValues content = new ContentValues();
    /** The index of the column with the bucket of object keys, or -1. */
    private final int bucketColumn;
    /** The index of the column with the device numbers that find prints, or -1. */
    private final int deviceColumn;

    /** @param sample the first rows, from which the spelling of times and modes is inferred */
    EntryParser(AdaptedRows source, ColumnMapping mapping, InputOptions options, List<Row> sample) {
        this.mapping = mapping;
        this.options = options;
        // A listing has its own escapes, which its reader has decoded.
        this.escaped = !source.format().isListing()
                && Objects.requireNonNullElse(options.escaped(), source.hasEscapes() || mapping.isSqlTable);
        this.decimalCommas = source.mayHaveDecimalCommas();
        this.hdfs = source.format() == InputFormat.HDFS;
        this.isWrittenByNokv = mapping.isWrittenByNokv();
        this.isOfFind = source.format() == InputFormat.FIND;
        this.deviceColumn = isOfFind ? source.columns().indexOf("device") : -1;
        this.facts = new OfferedFacts(mapping.listsFileSystem(), isOfFind, decimalCommas);
        this.bucketColumn = IntStream.range(0, source.columns().size()).filter(mapping::isBucket).findFirst()
                .orElse(-1);
        this.paths = new PathValues(source, mapping.hasObjectKeys(), options);
        this.times = new TimeValues(options, values(sample, Set.of(PathField.ATIME, PathField.MTIME, PathField.CTIME)));
        this.modes = new ModeValues(options, values(sample, Set.of(PathField.MODE)), isWrittenByNokv);
    }

    private List<Object> values(List<Row> rows, Set<PathField> fields) {
        List<Object> values = new ArrayList<>();
        List<Column> columns = mapping.columns();
        for (int i = 0; i < columns.size(); i++) {
            PathField field = columns.get(i).field();
            for (Row row : field != null && fields.contains(field) ? rows : List.<Row>of()) {
                Object value = row.get(i);
                if (value != null) {
                    values.add(value);
                }
            }
        }
        return values;
    }

    boolean assumedOctal() {
        return modes.isOctal();
    }

    boolean assumedUtc() {
        return times.assumedUtc();
    }

    /** @throws InvalidValue if the row cannot be loaded */
    PathEntry parse(Row row) {
        device = deviceColumn >= 0 && row.get(deviceColumn) instanceof byte[] digits ? digits : NO_DEVICE;
        PathEntry entry = new PathEntry();
        List<Column> columns = mapping.columns();
        begin(row, columns);
        for (int i = 0; i < columns.size() && !obsolete; i++) {
            column = columns.get(i);
            Object value = row.get(i);
            try {
                if (value != null && column.field() != null) {
                    read(column.field(), value, entry);
                } else if (value != null && column.attribute() != null && !(hdfs && isUnset(value))) {
                    addXattr(entry, column.attribute(), bytes(value));
                    facts.offer(entry, entry.xattrs.getLast());
                }
            } catch (NamespaceException e) {
                throw new InvalidValue(String.valueOf(e.getMessage()));
            }
        }
        column = null;
        if (!obsolete) {
            complete(entry);
            completeContent(entry, bucketColumn < 0 ? null : row.get(bucketColumn));
        }
        return entry;
    }

    /** Finds the path first, so that any error can name it, and the flags that make the other values irrelevant. */
    private void begin(Row row, List<Column> columns) {
        seen.clear();
        content = new ContentValues();
        path = null;
        directory = null;
        mount = null;
        impliedType = null;
        expectsMore = false;
        obsolete = false;
        for (int i = 0; i < columns.size(); i++) {
            column = columns.get(i);
            PathField field = column.field();
            Object value = row.get(i);
            if (value != null && field == PathField.PATH) {
                path = value;
            } else if (value != null && (field == PathField.IS_LATEST || field == PathField.IS_DELETE_MARKER)) {
                obsolete |= NumberValues.flag(value) == (field == PathField.IS_DELETE_MARKER);
            }
        }
    }

    /** HDFS writes 0 and -1 for values that do not apply, such as the replication of a directory. */
    private static boolean isUnset(Object value) {
        String text = Cells.text(value);
        return text.equals("0") || text.equals("-1");
    }

    private void read(PathField field, Object value, PathEntry entry) {
        if (!seen.add(field)) {
            throw new InvalidValue("an earlier column also gives the " + field.label() + "; rename or ignore one of"
                    + " the two columns");
        }
        switch (field) {
            case PATH, IS_LATEST, IS_DELETE_MARKER -> {}
            case DIRECTORY -> directory = value;
            case MOUNT -> mount = mountName(value);
            case TYPE -> entry.type = ModeValues.type(value);
            case IS_DIRECTORY -> impliedType = NumberValues.flag(value) ? FileType.DIRECTORY : impliedType;
            case MODE, PERMISSIONS -> {
                FileType type = modes.read(value, field == PathField.PERMISSIONS, entry);
                impliedType = type == null ? impliedType : type;
            }
            case SIZE, ROUNDED_SIZE, LINK_COUNT, SOURCE_LINK_COUNT, LIMIT_BYTES, LIMIT_INODES ->
                entry.set(field.number(), integer(value, 0, Long.MAX_VALUE));
            case UID, GID -> entry.set(field.number(), integer(value, 0, MAX_ID));
            case ALLOCATED_BYTES -> entry.set(field.number(), integer(value, 0, SourceFacts.MAX_ALLOCATED_BYTES));
            case OWNER_NAME -> entry.ownerName = ownerName(value);
            case GROUP_NAME -> entry.groupName = ownerName(value);
            case SOURCE_CTIME_NS -> entry.set(EntryField.SOURCE_CTIME, integer(value, Long.MIN_VALUE, Long.MAX_VALUE));
            case SOURCE_BIRTH_NS -> entry.set(EntryField.SOURCE_BIRTH, integer(value, Long.MIN_VALUE, Long.MAX_VALUE));
            case RDEV, INODE, SOURCE_INODE -> entry.set(field.number(), integer(value, Long.MIN_VALUE, Long.MAX_VALUE));
            case ATIME, MTIME, CTIME -> entry.set(field.number(), entry.get(field.number(), times.nanos(value)));
            case ATIME_NS -> entry.set(EntryField.ATIME, integer(value, Long.MIN_VALUE, Long.MAX_VALUE));
            case MTIME_NS -> entry.set(EntryField.MTIME, integer(value, Long.MIN_VALUE, Long.MAX_VALUE));
            case CTIME_NS -> entry.set(EntryField.CTIME, integer(value, Long.MIN_VALUE, Long.MAX_VALUE));
            case TARGET -> entry.target = target(value);
            case XATTRS -> readXattrs(value, entry);
            case CONTENT_KIND -> content.kind = ContentValues.kind(value);
            case LOCATION -> content.location = Cells.text(value);
            case CHECKSUM -> content.checksum = Cells.text(value);
            case LOCATION_VERSION_ID -> content.versionId = Cells.text(value);
            case LOCATION_ETAG -> content.etag = Cells.text(value);
            case INLINE_DATA -> content.data = bytes(value);
            case EXTENTS -> content.extents = ContentValues.extents(value);
            case LAST -> expectsMore = !NumberValues.flag(value);
        }
    }

    private long integer(Object value, long min, long max) {
        return NumberValues.integer(value, min, max, decimalCommas);
    }

    private static String ownerName(Object value) {
        String name = Cells.text(value);
        if (!SourceFacts.isValidName(name)) {
            throw InvalidValue.expected("a name of at most " + SourceFacts.MAX_NAME_BYTES + " bytes without NUL",
                    value);
        }
        return name;
    }

    private static String mountName(Object value) {
        if (!isText(value)) {
            throw InvalidValue.expected("a string", value);
        }
        return Cells.text(value);
    }

    private static boolean isText(@Nullable Object value) {
        return value instanceof String || value instanceof byte[] || value instanceof Cells.Padded;
    }

    /** Returns the bytes that a value stands for. */
    private byte[] bytes(Object value) {
        if (value instanceof String text) {
            return NameEscapes.unescape(escaped ? text : text.replace("\\", "\\x5c"));
        }
        byte[] bytes = Cells.bytes(value);
        boolean hasEscapes = escaped && isText(value) && new String(bytes, ISO_8859_1).indexOf('\\') >= 0;
        return hasEscapes ? NameEscapes.unescape(new String(bytes, UTF_8)) : bytes;
    }

    private byte @Nullable [] target(Object value) {
        byte[] target = bytes(value);
        if (!isText(value) || target.length > NamespaceLimits.MAX_TARGET_BYTES
                || new String(target, ISO_8859_1).indexOf(0) >= 0) {
            throw InvalidValue.expected(
                    "a string of at most " + NamespaceLimits.MAX_TARGET_BYTES + " bytes without NUL",
                    value);
        }
        return target.length == 0 ? null : target;
    }

    private void readXattrs(Object value, PathEntry entry) {
        String expected = "an object, or a list of objects with \"name\" and \"value\"";
        switch (isText(value) ? Cells.parseJson(Cells.text(value)) : value) {
            case Map<?, ?> map -> map.forEach((name, item) -> {
                if (item != null) {
                    addXattr(entry, XattrName.of(bytes(name)), bytes(item));
                }
            });
            case List<?> list -> list.forEach(item -> {
                if (!(item instanceof Map<?, ?> pair && pair.get("name") instanceof String name
                        && isText(pair.get("value")))) {
                    throw InvalidValue.expected(expected, value);
                }
                addXattr(entry, XattrName.of(bytes(name)), bytes(Objects.requireNonNull(pair.get("value"))));
            });
            case null, default -> throw InvalidValue.expected(expected, value);
        }
    }

    private static void addXattr(PathEntry entry, XattrName name, byte[] value) {
        if (value.length > NamespaceLimits.MAX_XATTR_BYTES) {
            throw new InvalidValue("the value of " + name + " has " + value.length + " bytes, and the limit is "
                    + NamespaceLimits.MAX_XATTR_BYTES);
        }
        if (entry.xattrs.isEmpty()) {
            entry.xattrs = new ArrayList<>();
        }
        entry.xattrs.add(new Xattr(name, value));
    }

    /** Checks the rules that involve several columns. */
    private void complete(PathEntry entry) {
        if (path == null) {
            throw new InvalidValue("the \"path\" is missing");
        }
        if (impliedType != null && entry.type != null && impliedType != entry.type) {
            throw new InvalidValue("the type is " + entry.type + ", but another column says " + impliedType);
        }
        entry.type = entry.type == null ? impliedType : entry.type;
        try {
            paths.requireName(path);
            paths.read(directory == null ? null : bytes(directory), bytes(path), entry);
        } catch (NamespaceException e) {
            throw new InvalidValue(e.getMessage() + "; or use " + options.example("escaped", "false"));
        }
        if ((entry.target != null) != (entry.type == FileType.SYMLINK)) {
            throw new InvalidValue("a \"target\" is required for a SYMLINK and invalid for other types; the type is "
                    + Objects.requireNonNullElse(entry.type, FileType.FILE));
        }
        if (entry.get(EntryField.RDEV, 0) != 0 && entry.type != FileType.CHAR_DEVICE
                && entry.type != FileType.BLOCK_DEVICE) {
            throw new InvalidValue("only a device can have an \"rdev\"");
        }
        if (!entry.isDirectory()
                && (entry.get(EntryField.LIMIT_BYTES, 0) != 0 || entry.get(EntryField.LIMIT_INODES, 0) != 0)) {
            throw new InvalidValue("only a DIRECTORY can have a quota");
        }
        checkXattrs(entry.xattrs);
        if (entry.has(EntryField.LINK_COUNT) && !entry.has(EntryField.SOURCE_LINK_COUNT) && !mapping.isSqlTable) {
            // An export omits the source's count unless it exceeds 1.
            entry.set(EntryField.SOURCE_LINK_COUNT, isWrittenByNokv ? 1 : entry.get(EntryField.LINK_COUNT, 1));
        }
        if (isOfFind && entry.has(EntryField.INODE) && !entry.has(EntryField.SOURCE_INODE)) {
            entry.set(EntryField.SOURCE_INODE, entry.get(EntryField.INODE, 0));
        }
    }

    /** An export states its contents. Other lists may imply a location and a checksum. */
    private void completeContent(PathEntry entry, @Nullable Object bucket) {
        if (content.kind == null && !seen.contains(PathField.XATTRS)) {
            content.offerChecksum(entry.xattrs);
        }
        if (content.kind == null && content.location.isEmpty()) {
            content.location = paths.location(bucket == null ? null : Cells.text(bucket));
            if (!seen.contains(PathField.XATTRS)) {
                content.offerPin(entry.xattrs);
            }
        }
        entry.content = content.toContent(entry);
        if (entry.content != null && content.kind == null && !seen.contains(PathField.XATTRS)
                && !entry.xattrs.isEmpty()) {
            entry.xattrs = entry.xattrs.stream().filter(xattr -> !repeatsChecksum(xattr))
                    .collect(Collectors.toCollection(ArrayList::new));
        }
        if (entry.content != null && entry.content.size() > 0 && !entry.has(EntryField.SIZE)) {
            entry.set(EntryField.SIZE, entry.content.size());
        }
    }

    /**
     * Returns whether a column such as {@code sha256} has only given the checksum. The attribute of an MD5 hash stays,
     * because it shows readers that the checksum is not an ETag. So does an attribute that the user has named.
     */
    private boolean repeatsChecksum(Xattr xattr) {
        String name = xattr.name().escaped();
        return !name.equals("user.md5") && Arrays.equals(xattr.value(), content.checksum.getBytes(UTF_8))
                && UploadHeaders.isDigest(xattr.name()) && mapping.columns().stream().anyMatch(
                        each -> xattr.name().equals(each.attribute()) && name.equalsIgnoreCase("user." + each.name()));
    }

    private static void checkXattrs(List<Xattr> xattrs) {
        Set<XattrName> names = new HashSet<>();
        long bytes = 0;
        for (Xattr xattr : xattrs) {
            if (!names.add(xattr.name())) {
                throw new InvalidValue("the extended attribute " + xattr.name() + " appears twice");
            }
            bytes += xattr.name().length() + xattr.value().length;
        }
        if (xattrs.size() > NamespaceLimits.MAX_XATTRS || bytes > NamespaceLimits.MAX_XATTRS_BYTES) {
            throw new InvalidValue("the row has " + xattrs.size() + " extended attributes of " + bytes
                    + " bytes, and the limits are " + NamespaceLimits.MAX_XATTRS + " attributes and "
                    + NamespaceLimits.MAX_XATTRS_BYTES + " bytes");
        }
    }
}
