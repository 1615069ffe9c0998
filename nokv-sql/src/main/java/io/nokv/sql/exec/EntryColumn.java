package io.nokv.sql.exec;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import java.util.Arrays;

/**
 * A field of rows that is read from entries side by side, without a row. Each entry has a <em>cell</em> of it: a number, or
 * where in the names the bytes lie that it is made of. Equal cells, or bytes, are equal values.
 */
public abstract class EntryColumn {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private EntryColumn() {}

    /** Whether cells are numbers. */
    abstract boolean isNumber();

    /** Whether the value is the cell itself: a BIGINT, or the milliseconds of a TIMESTAMP. */
    boolean isBigint() {
        return false;
    }

    /** The cells of {@code rows}. */
    abstract void read(EntryRows rows, long[] cells);

    abstract Object value(EntryBlock block, long cell);

    static int from(long cell) {
        return (int) (cell >>> 32);
    }

    /** Exclusive. */
    static int to(long cell) {
        return (int) cell;
    }

    /** Null when it takes a row. */
    static EntryColumn of(String column) {
        return switch (column) {
            case "" -> new Nothing();
            case "path", "depth", "mount" -> null;
            case "name" -> new Name();
            case "name_bytes" -> new NameBytes();
            case "type" -> new Type();
            case "mode" -> new Mode();
            case "atime", "mtime", "ctime", "created_at" -> new Millis(BlockReader.field(column));
            default -> new Bigint(BlockReader.field(column));
        };
    }

    /**
     * SPLIT_PART of a name; null when it takes a row.
     *
     * @param part from 1
     */
    public static EntryColumn part(EntryColumn column, String delimiter, long part) {
        boolean isPlain = column instanceof Name && delimiter.length() == 1 && delimiter.charAt(0) < Byte.MAX_VALUE
                && NameEscapes.ESCAPES.indexOf(delimiter.charAt(0)) < 0
                && NameEscapes.isPlain((byte) delimiter.charAt(0));
        return isPlain && part > 0 ? new Part((byte) delimiter.charAt(0), part) : null;
    }

    /** What nobody looks at: the only one that is NULL. */
    private static final class Nothing extends EntryColumn {
        @Override
        boolean isNumber() {
            return true;
        }

        @Override
        void read(EntryRows rows, long[] cells) {}

        @Override
        Object value(EntryBlock block, long cell) {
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
        boolean isNumber() {
            return true;
        }

        @Override
        void read(EntryRows rows, long[] cells) {
            long[] numbers = rows.block().numbers(field);
            int[] places = rows.places();
            int count = rows.count();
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
        boolean isBigint() {
            return true;
        }

        @Override
        Object value(EntryBlock block, long cell) {
            return cell;
        }
    }

    private static final class Mode extends Numbers {
        Mode() {
            super(Field.MODE);
        }

        @Override
        Object value(EntryBlock block, long cell) {
            return (int) cell;
        }
    }

    private static final class Type extends Numbers {
        Type() {
            super(Field.TYPE);
        }

        @Override
        Object value(EntryBlock block, long cell) {
            return FileType.ofCode((int) cell).name();
        }
    }

    private static final class Millis extends Bigint {
        Millis(Field field) {
            super(field);
        }

        @Override
        void read(EntryRows rows, long[] cells) {
            super.read(rows, cells);
            for (int i = 0; i < rows.count(); i++) {
                cells[i] = Math.floorDiv(cells[i], NANOS_PER_MILLI);
            }
        }
    }

    /** Bytes of a name; the same bytes are the same text. */
    private static class Name extends EntryColumn {
        @Override
        boolean isNumber() {
            return false;
        }

        @Override
        void read(EntryRows rows, long[] cells) {
            int[] places = rows.places();
            for (int i = 0; i < rows.count(); i++) {
                cells[i] = (long) rows.block().nameFrom(places[i]) << 32 | rows.block().nameTo(places[i]);
            }
        }

        @Override
        Object value(EntryBlock block, long cell) {
            return NameEscapes.escape(block.names(), from(cell), to(cell));
        }
    }

    private static final class NameBytes extends Name {
        @Override
        Object value(EntryBlock block, long cell) {
            return Arrays.copyOfRange(block.names(), from(cell), to(cell));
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
        void read(EntryRows rows, long[] cells) {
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
