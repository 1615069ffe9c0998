package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/** Some entries of a block, in order: rows that nobody has made yet. Overwritten by the next ones. */
public final class EntryRows implements BatchRows {
    private EntryBlock block;
    private int[] places = new int[0];
    private int count;
    /** The length of the start of {@link #places} in which each element is its own index. */
    private int numbered;

    /** Takes the entries of {@code next} that {@code conditions} let through. */
    public void choose(EntryBlock next, List<BlockConditions.Condition> conditions) {
        chooseNone(next);
        for (int c = 0; c < conditions.size(); c++) {
            if (!conditions.get(c).mayHoldIn(next)) {
                return;
            }
        }
        count = next.count();
        if (places.length < count) {
            places = new int[count];
            numbered = 0;
        }
        for (int i = numbered; i < count; i++) {
            places[i] = i;
        }
        numbered = Math.max(numbered, count);
        select(conditions);
    }

    /** Adds a range of the block's entries, which must follow those chosen so far. */
    public void add(int from, int to) {
        if (places.length < block.count()) {
            places = Arrays.copyOf(places, block.count());
        }
        for (int i = from; i < to; i++) {
            places[count++] = i;
        }
        numbered = 0;
    }

    /** Keeps only the entries that meet some conditions. */
    public void narrow(List<BlockConditions.Condition> conditions) {
        for (int c = 0; c < conditions.size(); c++) {
            count = conditions.get(c).mayHoldIn(block) ? count : 0;
        }
        select(conditions);
    }

    private void select(List<BlockConditions.Condition> conditions) {
        for (int c = 0; c < conditions.size() && count > 0; c++) {
            count = conditions.get(c).select(block, places, count);
            numbered = 0;
        }
    }

    public void chooseNone(EntryBlock next) {
        block = next;
        count = 0;
    }

    /** Keeps only the entries whose places a predicate accepts. */
    public void retain(IntPredicate wanted) {
        int left = 0;
        for (int k = 0; k < count; k++) {
            if (wanted.test(places[k])) {
                places[left++] = places[k];
            }
        }
        count = left;
        numbered = 0;
    }

    public EntryBlock block() {
        return block;
    }

    /** Of the entries in the block, ascending; the first {@link #count}. */
    @Override
    public int[] places() {
        return places;
    }

    @Override
    public int count() {
        return count;
    }

    /** Leaves out all from the first one in a directory behind {@code lastParent} on. */
    public void endBehind(long lastParent) {
        while (count > 0 && block.number(EntryBlock.Field.PARENT, places[count - 1]) > lastParent) {
            count--;
        }
    }
}
