package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.catalog.FactColumn;
import io.nokv.sql.catalog.TableColumn;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Rows from entries that come side by side: the values that the readers of {@code entries} and {@code dentries} give. */
public final class BlockReader {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** By code. */
    private static final String[] TYPES = new String[FileType.values().length + 1];

    static {
        for (FileType type : FileType.values()) {
            TYPES[type.code()] = type.name();
        }
    }

    /** How a column is made of its field. */
    private enum Form {
        NOTHING, PATH, DEPTH, MOUNT, NAME, NAME_BYTES, EXTENSION, TYPE, INTEGER, BIGINT, MILLIS, FACT
    }

    private final List<String> names;
    private final Form[] forms;
    private final Field[] fields;
    private final FactColumn[] facts;
    /** Of the columns that somebody looks at. */
    private final int[] places;
    /** The row of all entries when there are none. */
    private final Object[] nothing;
    /** The parent says how far a scan is. */
    private final Set<Field> needed = EnumSet.of(Field.PARENT);

    /**
     * @param table its columns
     * @param columns of {@code table}; -1 for a place in the row that stays NULL
     */
    public BlockReader(List<TableColumn> table, int[] columns) {
        names = Arrays.stream(columns).mapToObj(i -> i < 0 ? "" : table.get(i).name()).toList();
        forms = new Form[columns.length];
        facts = names.stream().map(FactColumn::named).toArray(FactColumn[]::new);
        fields = new Field[columns.length];
        for (int i = 0; i < columns.length; i++) {
            String column = names.get(i);
            forms[i] = facts[i] != null ? Form.FACT : switch (column) {
                case "", "target", "xattrs" -> Form.NOTHING;
                case "extension" -> Form.EXTENSION;
                case "path" -> Form.PATH;
                case "depth" -> Form.DEPTH;
                case "mount" -> Form.MOUNT;
                case "name" -> Form.NAME;
                case "name_bytes" -> Form.NAME_BYTES;
                case "type" -> Form.TYPE;
                case "mode" -> Form.INTEGER;
                case "atime", "mtime", "ctime", "created_at" -> Form.MILLIS;
                default -> Form.BIGINT;
            };
            fields[i] = facts[i] != null ? facts[i].field : field(column);
            if (fields[i] != null) {
                needed.add(fields[i]);
            }
        }
        places = IntStream.range(0, forms.length).filter(i -> forms[i] != Form.NOTHING).toArray();
        nothing = new Object[forms.length];
    }

    /** What the column is made of; null for the others. */
    static Field field(String column) {
        return FactColumn.named(column) != null ? null : switch (column) {
            case "", "path", "depth", "mount", "name", "name_bytes", "target", "xattrs" -> null;
            case "extension" -> Field.TYPE;
            case "created_at" -> Field.CREATED;
            default -> Field.valueOf(column.replace("_ns", "").toUpperCase(java.util.Locale.ROOT));
        };
    }

    /** As {@link #field}, of columns that have the number as it is. */
    static Field number(String column) {
        return switch (column) {
            case "type", "extension", "atime", "mtime", "ctime", "created_at" -> null;
            default -> field(column);
        };
    }

    /** Returns the field of a timestamp column, whose values are the field's nanoseconds in milliseconds; null for another column. */
    static Field time(String column) {
        return switch (column) {
            case "atime", "mtime", "ctime", "created_at" -> field(column);
            default -> null;
        };
    }

    /** Adds the inode number and the type to the {@link #needed} fields of a new reader, and returns it. */
    public BlockReader withInodes() {
        needed.addAll(EnumSet.of(Field.INODE, Field.TYPE));
        return this;
    }

    /** Returns the names of the columns; empty for one that stays NULL. */
    public List<String> names() {
        return names;
    }

    /** What a block must have. */
    public Set<Field> needed() {
        return needed;
    }

    public Object[] read(String mount, EntryBlock block, int i) {
        return read(mount, block, i, null, 0);
    }

    /** @param directory with {@code depth} for a SUBTREE only */
    public Object[] read(String mount, EntryBlock block, int i, PathStart directory, int depth) {
        if (places.length == 0) {
            return nothing;
        }
        Object[] row = new Object[forms.length];
        for (int c : places) {
            if (fields[c] == Field.ATIME && block.number(Field.ATIME, i) == EntryBlock.UNKNOWN_TIME) {
                continue;
            }
            row[c] = switch (forms[c]) {
                case NOTHING -> null;
                case FACT -> facts[c].of(block, i);
                case PATH -> directory.with(block, i);
                case DEPTH -> (Object) depth;
                case MOUNT -> mount;
                case NAME -> NameEscapes.escape(block.names(), block.nameFrom(i), block.nameTo(i));
                case NAME_BYTES -> Arrays.copyOfRange(block.names(), block.nameFrom(i), block.nameTo(i));
                case EXTENSION -> EntryColumn.extension(block, i);
                case TYPE -> TYPES[(int) block.number(fields[c], i)];
                case INTEGER -> (Object) (int) block.number(fields[c], i);
                case BIGINT -> (Object) block.number(fields[c], i);
                case MILLIS -> (Object) Math.floorDiv(block.number(fields[c], i), NANOS_PER_MILLI);
            };
        }
        return row;
    }
}
