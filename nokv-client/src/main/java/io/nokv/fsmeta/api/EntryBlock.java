package io.nokv.fsmeta.api;

import io.nokv.base.codec.KeyValues;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;

/**
 * Entries side by side: the i-th value of each column belongs to the i-th entry. Whoever hands one out overwrites it for the
 * next entries. Not thread-safe.
 */
public final class EntryBlock {
    /**
     * Numbers of an entry: as in {@link Entry} and {@link Attributes}, a type as its {@link FileType#code}.
     * The link count is the {@linkplain Attributes#totalLinkCount total}, and an unknown atime is {@link #UNKNOWN_TIME}.
     */
    public enum Field {
        PARENT, INODE, TYPE, SIZE, MODE, UID, GID, LINK_COUNT, ATIME, MTIME, CTIME, CREATED, VERSION,
        // The source facts. The two names are codes of the block's texts, and the flags are 0 or 1.
        ALLOCATED_BYTES, OWNER_NAME, GROUP_NAME, SOURCE_INODE, SOURCE_BIRTH, SOURCE_CTIME, MOUNT_POINT, UNREAD,
        EXCLUDED;

        private static final Field[] FACTS = EnumSet.range(ALLOCATED_BYTES, EXCLUDED).toArray(new Field[0]);

        /** What every name has with it, whatever it names. */
        static final Set<Field> OF_NAMES = EnumSet.of(PARENT, INODE, TYPE);

        long of(Entry entry) {
            Attributes a = entry.attributes();
            return switch (this) {
                case PARENT -> entry.parent();
                case INODE -> a.inode();
                case TYPE -> a.type().code();
                case SIZE -> a.size();
                case MODE -> a.mode();
                case UID -> Integer.toUnsignedLong(a.uid());
                case GID -> Integer.toUnsignedLong(a.gid());
                case LINK_COUNT -> a.totalLinkCount();
                case ATIME -> atimeOf(a);
                case MTIME -> a.mtimeNs();
                case CTIME -> a.ctimeNs();
                case CREATED -> a.createdNs();
                case VERSION -> a.version();
                default -> throw new IllegalArgumentException(this + " is a source fact");
            };
        }

        public boolean isFact() {
            return compareTo(ALLOCATED_BYTES) >= 0;
        }

        public boolean isText() {
            return this == OWNER_NAME || this == GROUP_NAME;
        }
    }

    /** Values of a field, both ends included. */
    public record Interval(Field field, long low, long high) {}

    /** Immutable columns of entries that a {@linkplain #window window} can show. */
    public interface Columns {
        /** Decodes {@code count} values to the start of {@code into}. */
        void read(Field field, int from, int count, long[] into);

        long get(Field field, int row);

        long min(Field field);

        long max(Field field);

        byte[] names();

        /** Returns the start of each name in {@link #names}, followed by the end of the last. */
        int[] nameOffsets();

        /** Returns the {@link TextDictionary#bytes} of the text fields. */
        default byte[] texts() {
            return NO_TEXTS;
        }
    }

    /** The value of {@link Field#ATIME} for an entry whose source has not shown its access time. */
    public static final long UNKNOWN_TIME = Long.MIN_VALUE;

    private static final int FIELDS = Field.values().length;
    private static final long[] NO_NUMBERS = {};
    private static final byte[] NO_TEXTS = {0};
    /** Enough for most names; it grows. */
    private static final int NAME_BYTES = 24;

    private final long[][] numbers = new long[FIELDS][];
    private int[] nameFrom;
    private int[] nameTo;
    private byte[] names;
    private int nameBytes;
    private int count;
    /** The columns that a window shows, and the row at which it starts; null and 0 for another block. */
    private Columns shown;
    private int first;
    /** The index in {@link #nameTo} of the first entry. */
    private int firstNameTo;
    /** The fields whose columns a window has not yet decoded, as a bit for each ordinal. */
    private int undecoded;

    private boolean boundsRejected;
    private boolean boundsHidden;
    private boolean hasFacts;
    /** Null until the first text. */
    private TextDictionary dictionary;

    /** @param fields which columns it has beside the names */
    public EntryBlock(int capacity, Collection<Field> fields) {
        for (Field field : fields) {
            numbers[field.ordinal()] = new long[capacity];
            hasFacts |= field.isFact();
        }
        nameFrom = new int[capacity];
        nameTo = new int[capacity];
        names = new byte[capacity * NAME_BYTES];
    }

    private EntryBlock() {}

    /** Returns an empty block that is filled by {@link #show}, and that decodes a column only when it is read. */
    public static EntryBlock window(Collection<Field> fields) {
        EntryBlock block = new EntryBlock();
        for (Field field : fields) {
            block.numbers[field.ordinal()] = NO_NUMBERS;
            block.hasFacts |= field.isFact();
        }
        return block;
    }

    /** Makes a {@linkplain #window window} show some rows of columns that have all its fields. */
    public void show(Columns columns, int from, int rows) {
        shown = columns;
        first = from;
        firstNameTo = from + 1;
        count = rows;
        undecoded = -1;
        boundsRejected = false;
        boundsHidden = false;
        names = null;
    }

    /** Fetches the names of a window on their first use, because the columns may have to load them. */
    private void requireNames() {
        if (names == null && shown != null) {
            nameFrom = shown.nameOffsets();
            nameTo = nameFrom;
            names = shown.names();
        }
    }

    /** Returns the value of {@link Field#ATIME} for an inode. */
    public static long atimeOf(Attributes inode) {
        return inode.facts().lacksAtime() ? UNKNOWN_TIME : inode.atimeNs();
    }

    /** Whether {@code fields} are in more than the entries' names. */
    public static boolean needsAttributes(Set<Field> fields) {
        return !Field.OF_NAMES.containsAll(fields);
    }

    public int count() {
        return count;
    }

    /** The column; null when the block has none. Longer than {@link #count}. */
    public long[] numbers(Field field) {
        int index = field.ordinal();
        if ((undecoded & (1 << index)) != 0 && numbers[index] != null) {
            undecoded &= ~(1 << index);
            if (numbers[index].length < count) {
                numbers[index] = new long[count];
            }
            shown.read(field, first, count, numbers[index]);
        }
        return numbers[index];
    }

    public boolean has(Field field) {
        return numbers[field.ordinal()] != null;
    }

    /** Returns one value of a column that the block has, without decoding the others. */
    public long number(Field field, int i) {
        return (undecoded & (1 << field.ordinal())) != 0 ? shown.get(field, first + i) : numbers[field.ordinal()][i];
    }

    /** Returns a lower bound on the values of a column, without reading it. */
    public long min(Field field) {
        return shown == null || boundsHidden ? Long.MIN_VALUE : shown.min(field);
    }

    /** Returns an upper bound on the values of a column, without reading it. */
    public long max(Field field) {
        return shown == null || boundsHidden ? Long.MAX_VALUE : shown.max(field);
    }

    /** Makes {@link #min} and {@link #max} return the widest bounds for the current entries. Otherwise they can depend on entries outside the block. */
    public void hideBounds() {
        boundsHidden = true;
    }

    /** Notes that the reader wants no entry between {@link #min} and {@link #max}. The producer may then omit other blocks with these bounds. */
    public void rejectBounds() {
        boundsRejected = true;
    }

    public boolean areBoundsRejected() {
        return boundsRejected;
    }

    /** Returns the i-th entry. The block must have the inode and the type. The attributes that it lacks are 0, and the target is null. */
    public Entry entry(int i, long parent, FileName name) {
        return new Entry(parent, name,
                new Attributes(number(Field.INODE, i), FileType.ofCode((int) number(Field.TYPE, i)),
                        (int) numberOrZero(Field.MODE, i), (int) numberOrZero(Field.UID, i),
                        (int) numberOrZero(Field.GID, i), numberOrZero(Field.LINK_COUNT, i),
                        numberOrZero(Field.SIZE, i), 0, numberOrZero(Field.ATIME, i), numberOrZero(Field.MTIME, i),
                        numberOrZero(Field.CTIME, i), numberOrZero(Field.CREATED, i), numberOrZero(Field.VERSION, i),
                        null, facts(i)));
    }

    /** Returns the facts of the i-th entry. Those that the block lacks are unknown. */
    private SourceFacts facts(int i) {
        if (!hasFacts) {
            return SourceFacts.NONE;
        }
        SourceFacts.ScanState state = numberOrZero(Field.UNREAD, i) != 0
                ? SourceFacts.ScanState.UNREAD
                : numberOrZero(Field.EXCLUDED, i) != 0 ? SourceFacts.ScanState.EXCLUDED : SourceFacts.ScanState.READ;
        return new SourceFacts(
                numbers[Field.ALLOCATED_BYTES.ordinal()] == null
                        ? SourceFacts.UNKNOWN
                        : number(Field.ALLOCATED_BYTES, i),
                text(Field.OWNER_NAME, i), text(Field.GROUP_NAME, i), numberOrZero(Field.SOURCE_INODE, i),
                numberOrZero(Field.SOURCE_BIRTH, i), numberOrZero(Field.MOUNT_POINT, i) != 0,
                numberOrZero(Field.SOURCE_CTIME, i), state, 0, false);
    }

    /** Returns one value of a text field, or the empty string if it is unknown. */
    public String text(Field field, int i) {
        return TextDictionary.decode(texts(), numberOrZero(field, i));
    }

    /** Returns the {@link TextDictionary#bytes} of the text fields. The codes are valid only in this block. */
    public byte[] texts() {
        return shown != null ? shown.texts() : dictionary == null ? NO_TEXTS : dictionary.bytes();
    }

    private long numberOrZero(Field field, int i) {
        return numbers[field.ordinal()] == null ? 0 : number(field, i);
    }

    /** Returns a new block that holds only the i-th entry. */
    public EntryBlock copyOf(int i) {
        EntryBlock copy = new EntryBlock(1, Set.of());
        copy.add(names(), nameFrom(i), nameTo(i));
        for (Field field : Field.values()) {
            if (numbers[field.ordinal()] != null) {
                copy.numbers[field.ordinal()] = new long[]{number(field, i)};
            }
        }
        copy.hasFacts = hasFacts;
        copy.setFacts(0, facts(i));
        return copy;
    }

    /** Returns a copy of the i-th name. */
    public FileName name(int i) {
        return FileName.ofRange(names(), nameFrom(i), nameTo(i));
    }

    /** In it the name of entry i begins at {@link #nameFrom} and ends before {@link #nameTo}. */
    public byte[] names() {
        requireNames();
        return names;
    }

    public int nameFrom(int i) {
        requireNames();
        return nameFrom[first + i];
    }

    public int nameTo(int i) {
        requireNames();
        return nameTo[firstNameTo + i];
    }

    public void clear() {
        count = 0;
        nameBytes = 0;
        dictionary = null;
    }

    /** Adds an entry with this name; its numbers are written through {@link #numbers}. */
    public void add(byte[] array, int from, int to) {
        nameFrom[count] = nameBytes;
        copy(array, from, to);
        nameTo[count++] = nameBytes;
    }

    /** As {@link #add}, for entries whose names are the keys. */
    public void addAll(KeyValues rows) {
        int rowCount = rows.count();
        if (rowCount == 0) {
            return;
        }
        int from = rows.keyFrom()[0];
        int shift = nameBytes - from;
        copy(rows.keys(), from, rows.keyTo()[rowCount - 1]);
        for (int i = 0; i < rowCount; i++) {
            nameFrom[count] = rows.keyFrom()[i] + shift;
            nameTo[count++] = rows.keyTo()[i] + shift;
        }
    }

    private void copy(byte[] array, int from, int to) {
        int end = nameBytes + to - from;
        if (end > names.length) {
            names = Arrays.copyOf(names, Math.max(end, 2 * names.length));
        }
        System.arraycopy(array, from, names, nameBytes, to - from);
        nameBytes = end;
    }

    /** Writes the numbers of the i-th entry. */
    public void set(int i, Entry entry) {
        for (Field field : Field.values()) {
            if (numbers(field) != null && !field.isFact()) {
                numbers(field)[i] = field.of(entry);
            }
        }
        setFacts(i, entry.attributes().facts());
    }

    /** Writes the facts of the i-th entry. */
    public void setFacts(int i, SourceFacts facts) {
        for (Field field : Field.FACTS) {
            if (numbers(field) != null) {
                numbers(field)[i] = switch (field) {
                    case ALLOCATED_BYTES -> facts.allocatedBytes();
                    case OWNER_NAME -> encode(facts.ownerName());
                    case GROUP_NAME -> encode(facts.groupName());
                    case SOURCE_INODE -> facts.inode();
                    case SOURCE_BIRTH -> facts.birthNs();
                    case SOURCE_CTIME -> facts.ctimeNs();
                    case MOUNT_POINT -> facts.isMountPoint() ? 1 : 0;
                    case UNREAD -> facts.scanState() == SourceFacts.ScanState.UNREAD ? 1 : 0;
                    case EXCLUDED -> facts.scanState() == SourceFacts.ScanState.EXCLUDED ? 1 : 0;
                    default -> throw new IllegalArgumentException(field + " is no source fact");
                };
            }
        }
    }

    /** Writes one value of a text field. */
    public void setText(Field field, int i, String text) {
        numbers(field)[i] = encode(text);
    }

    private int encode(String text) {
        dictionary = dictionary == null ? new TextDictionary() : dictionary;
        return dictionary.encode(text);
    }
}
