package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.KeyValues;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.record.inode.DentryHead;
import java.util.EnumSet;
import java.util.Set;

/** Reads one field of dentries ahead of the others, so that a scan decodes only those whose field is wanted. Not thread-safe. */
final class DentrySieve {
    private static final Set<Field> FIELDS = EnumSet.of(Field.SIZE, Field.MODE, Field.UID, Field.GID);
    /** Runs of rows that are not sifted after one of which most were wanted. */
    private static final int PAUSE = 16;

    private final EntryBlock.Interval wanted;
    private int[] places = new int[0];
    private int count;
    private int pause;

    private DentrySieve(EntryBlock.Interval wanted) {
        this.wanted = wanted;
    }

    /** Null when there is nothing to sift by. */
    static DentrySieve of(EntryBlock.Interval wanted, Set<Field> fields) {
        return wanted != null && FIELDS.contains(wanted.field()) && fields.contains(wanted.field())
                ? new DentrySieve(wanted)
                : null;
    }

    /**
     * Writes the field of {@code rows} to {@code block} from {@code first} on, and notes which of them are still to be decoded.
     *
     * @return false when it did nothing
     */
    boolean sift(KeyValues rows, EntryBlock block, int first) {
        if (pause > 0) {
            pause--;
            return false;
        }
        int all = rows.count();
        if (places.length < all) {
            places = new int[Math.max(all, 2 * places.length)];
        }
        byte[] values = rows.values();
        int[] from = rows.valueFrom();
        int[] to = rows.valueTo();
        long[] column = block.numbers(wanted.field());
        boolean bySize = wanted.field() == Field.SIZE;
        int behind = wanted.field() == Field.MODE ? 0 : wanted.field() == Field.UID ? 1 : 2;
        long low = wanted.low();
        long high = wanted.high();
        int left = 0;
        for (int i = 0; i < all; i++) {
            long number = bySize
                    ? DentryHead.size(values, from[i], to[i])
                    : DentryHead.modeOrOwner(values, from[i], to[i], behind);
            column[first + i] = number;
            if (number < 0 || number >= low && number <= high) {
                places[left++] = i;
            }
        }
        count = left;
        pause = all >= PAUSE && 2 * left > all ? PAUSE : 0;
        return true;
    }

    /** Of the rows that are still to be decoded. */
    int count() {
        return count;
    }

    /** Among the rows, of the k-th of those. */
    int place(int k) {
        return places[k];
    }
}
