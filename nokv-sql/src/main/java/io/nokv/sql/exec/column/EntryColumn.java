package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.catalog.FactColumn;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A field of rows that is read from entries side by side, without a row. Each entry has a <em>cell</em> of it: a number, or
 * where in the names the bytes lie that it is made of. Equal cells, or bytes, are equal values.
 */
public abstract class EntryColumn implements BatchColumn {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private EntryColumn() {}

    /** Whether the value is the cell itself: a BIGINT, or the milliseconds of a TIMESTAMP. */
    @Override
    public boolean isBigint() {
        return false;
    }

    @Override
    public boolean isOrdered() {
        return isBigint();
    }

    /** Returns a bound on the cells of a block without reading them. Only for a column that {@link #isOrdered}. */
    public long bound(EntryBlock block, boolean upper) {
        throw new AssertionError("minimum and maximum bounds are available only for BIGINT columns");
    }

    /** The cells of {@code rows}. */
    public abstract void read(EntryRows rows, long[] cells);

    @Override
    public final void read(BatchRows rows, long[] cells) {
        read((EntryRows) rows, cells);
    }

    @Override
    public final boolean isBigintIn(BatchRows rows) {
        return isBigintIn(((EntryRows) rows).block());
    }

    @Override
    public final boolean isDictionaryIn(BatchRows rows) {
        return isDictionary();
    }

    @Override
    public final byte[] bytes(BatchRows rows) {
        EntryBlock block = ((EntryRows) rows).block();
        return isNumber() || isDictionary() ? block.texts() : block.names();
    }

    /** Returns whether equal values have equal cells within one block, although the cells refer to {@link #bytes}. */
    public boolean isDictionary() {
        return false;
    }

    /** Returns whether the values in one block are their cells, as {@link #isBigint} promises for all blocks. */
    public boolean isBigintIn(EntryBlock block) {
        return isBigint();
    }

    public static int from(long cell) {
        return (int) (cell >>> 32);
    }

    /** Exclusive. */
    public static int to(long cell) {
        return (int) cell;
    }

    /** Null when it takes a row. */
    public static EntryColumn of(String column) {
        if (FactColumn.named(column) instanceof FactColumn fact) {
            // Different nanoseconds can be the same timestamp, so they are no cells.
            return fact.field.isText() ? new Text(fact.field) : fact.isTime() ? null : new Fact(fact);
        }
        return switch (column) {
            case "" -> new Nothing();
            case "path", "depth", "mount", "target", "xattrs" -> null;
            case "extension" -> new Extension();
            case "name" -> new Name();
            case "name_bytes" -> new NameBytes();
            case "type" -> new Type();
            case "mode" -> new Mode();
            case "atime" -> new AccessTime(NANOS_PER_MILLI);
            case "atime_ns" -> new AccessTime(1);
            case "mtime", "ctime", "created_at" -> new Millis(BlockReader.field(column));
            default -> new Bigint(BlockReader.field(column));
        };
    }

    /**
     * SPLIT_PART of a name; null when it takes a row.
     *
     * @param part from 1
     */
    public static EntryColumn part(BatchColumn column, String delimiter, long part) {
        boolean isPlain = column instanceof Name && !(column instanceof Extension) && delimiter.length() == 1
                && delimiter.charAt(0) < Byte.MAX_VALUE
                && NameEscapes.ESCAPES.indexOf(delimiter.charAt(0)) < 0
                && NameEscapes.isPlain((byte) delimiter.charAt(0));
        return isPlain && part > 0 ? new Part((byte) delimiter.charAt(0), part) : null;
    }

    /** A field that is not read. It is NULL. */
    private static final class Nothing extends EntryColumn {
        @Override
        public boolean isNumber() {
            return true;
        }

        @Override
        public void read(EntryRows rows, long[] cells) {}

        @Override
        public Object value(byte[] names, long cell) {
            return null;
        }
    }

    /** A number as it is, or nearly. */
    private abstract static class Numbers extends EntryColumn {
        final Field field;

        Numbers(Field field) {
            this.field = field;
        }

        @Override
        public boolean isNumber() {
            return true;
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            int[] places = rows.places();
            int count = rows.count();
            if (count < rows.block().count() / 2) {
                for (int i = 0; i < count; i++) {
                    cells[i] = rows.block().number(field, places[i]);
                }
                return;
            }
            long[] numbers = rows.block().numbers(field);
            if (count == rows.block().count()) {
                System.arraycopy(numbers, 0, cells, 0, count);
                return;
            }
            for (int i = 0; i < count; i++) {
                cells[i] = numbers[places[i]];
            }
        }
    }

    private static class Bigint extends Numbers {
        Bigint(Field field) {
            super(field);
        }

        @Override
        public boolean isBigint() {
            return true;
        }

        @Override
        public long bound(EntryBlock block, boolean upper) {
            return upper ? block.max(field) : block.min(field);
        }

        @Override
        public Object value(byte[] names, long cell) {
            return cell;
        }
    }

    /** A source fact that is a number or a flag. */
    private static final class Fact extends Numbers {
        private final FactColumn fact;

        Fact(FactColumn fact) {
            super(fact.field);
            this.fact = fact;
        }

        @Override
        public boolean isBigintIn(EntryBlock block) {
            return fact == FactColumn.ALLOCATED_BYTES && (block.min(field) >= 0
                    || Arrays.stream(block.numbers(field), 0, block.count()).allMatch(bytes -> bytes >= 0));
        }

        @Override
        public Object value(byte[] names, long cell) {
            return fact.of(cell);
        }
    }

    /** A text from the dictionary of a block. An empty one is NULL. */
    private static final class Text extends Numbers {
        Text(Field field) {
            super(field);
        }

        @Override
        public boolean isNumber() {
            return false;
        }

        @Override
        public boolean isDictionary() {
            return true;
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            super.read(rows, cells);
            byte[] texts = rows.block().texts();
            for (int i = 0; i < rows.count(); i++) {
                long from = cells[i] + 1;
                cells[i] = from << 32 | from + Byte.toUnsignedInt(texts[(int) cells[i]]);
            }
        }

        @Override
        public Object value(byte[] texts, long cell) {
            return from(cell) == to(cell)
                    ? null
                    : new String(texts, from(cell), to(cell) - from(cell), StandardCharsets.UTF_8);
        }
    }

    private static final class Mode extends Numbers {
        Mode() {
            super(Field.MODE);
        }

        @Override
        public Object value(byte[] names, long cell) {
            return (int) cell;
        }
    }

    private static final class Type extends Numbers {
        Type() {
            super(Field.TYPE);
        }

        @Override
        public Object value(byte[] names, long cell) {
            return FileType.ofCode((int) cell).name();
        }
    }

    private static final class Millis extends Bigint {
        Millis(Field field) {
            super(field);
        }

        @Override
        public long bound(EntryBlock block, boolean upper) {
            return Math.floorDiv(super.bound(block, upper), NANOS_PER_MILLI);
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            super.read(rows, cells);
            for (int i = 0; i < rows.count(); i++) {
                cells[i] = Math.floorDiv(cells[i], NANOS_PER_MILLI);
            }
        }
    }

    /** The access time in some unit. NULL has the cell {@link EntryBlock#UNKNOWN_TIME}. */
    private static final class AccessTime extends Numbers {
        private final long unitNanos;

        AccessTime(long unitNanos) {
            super(Field.ATIME);
            this.unitNanos = unitNanos;
        }

        @Override
        public boolean isOrdered() {
            return true;
        }

        @Override
        public boolean isBigintIn(EntryBlock block) {
            return block.min(field) != EntryBlock.UNKNOWN_TIME || Arrays.stream(block.numbers(field), 0, block.count())
                    .noneMatch(nanos -> nanos == EntryBlock.UNKNOWN_TIME);
        }

        @Override
        public long bound(EntryBlock block, boolean upper) {
            // A sort can put NULL at either end.
            if (block.min(field) == EntryBlock.UNKNOWN_TIME) {
                return upper ? Long.MAX_VALUE : Long.MIN_VALUE;
            }
            return Math.floorDiv(upper ? block.max(field) : block.min(field), unitNanos);
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            super.read(rows, cells);
            for (int i = 0; unitNanos != 1 && i < rows.count(); i++) {
                cells[i] = cells[i] == EntryBlock.UNKNOWN_TIME ? cells[i] : Math.floorDiv(cells[i], NANOS_PER_MILLI);
            }
        }

        @Override
        public Object value(byte[] names, long cell) {
            return cell == EntryBlock.UNKNOWN_TIME ? null : cell;
        }
    }

    /** Bytes of a name; the same bytes are the same text. */
    private static class Name extends EntryColumn {
        @Override
        public boolean isNumber() {
            return false;
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            int[] places = rows.places();
            for (int i = 0; i < rows.count(); i++) {
                cells[i] = (long) rows.block().nameFrom(places[i]) << 32 | rows.block().nameTo(places[i]);
            }
        }

        @Override
        public Object value(byte[] names, long cell) {
            return NameEscapes.escape(names, from(cell), to(cell));
        }
    }

    /** Returns the extension of the i-th entry, or null. */
    static Object extension(EntryBlock block, int i) {
        return Extension.text(block.names(), Extension.cell(block, i));
    }

    /** The bytes after the last dot of a name. An empty cell is NULL. */
    private static final class Extension extends Name {
        private static final long DIRECTORY = FileType.DIRECTORY.code();

        static long cell(EntryBlock block, int i) {
            byte[] names = block.names();
            int from = block.nameFrom(i);
            int to = block.nameTo(i);
            int dot = to - 1;
            while (dot > from && names[dot] != '.') {
                dot--;
            }
            return dot == from || block.number(Field.TYPE, i) == DIRECTORY ? 0 : (dot + 1L) << 32 | to;
        }

        static Object text(byte[] names, long cell) {
            return from(cell) == to(cell) ? null : NameEscapes.escape(names, from(cell), to(cell));
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            for (int i = 0; i < rows.count(); i++) {
                cells[i] = cell(rows.block(), rows.places()[i]);
            }
        }

        @Override
        public Object value(byte[] names, long cell) {
            return text(names, cell);
        }
    }

    private static final class NameBytes extends Name {
        @Override
        public Object value(byte[] names, long cell) {
            return Arrays.copyOfRange(names, from(cell), to(cell));
        }
    }

    private static final class Part extends Name {
        private final byte delimiter;
        private final long part;

        Part(byte delimiter, long part) {
            this.delimiter = delimiter;
            this.part = part;
        }

        @Override
        public void read(EntryRows rows, long[] cells) {
            EntryBlock block = rows.block();
            byte[] names = block.names();
            int[] places = rows.places();
            for (int i = 0; i < rows.count(); i++) {
                int from = block.nameFrom(places[i]);
                int to = block.nameTo(places[i]);
                int end = end(names, from, to);
                long left = part - 1;
                while (left > 0 && end < to) {
                    from = end + 1;
                    end = end(names, from, to);
                    left--;
                }
                cells[i] = left > 0 ? 0 : (long) from << 32 | end;
            }
        }

        private int end(byte[] names, int from, int to) {
            int end = from;
            while (end < to && names[end] != delimiter) {
                end++;
            }
            return end;
        }
    }
}
