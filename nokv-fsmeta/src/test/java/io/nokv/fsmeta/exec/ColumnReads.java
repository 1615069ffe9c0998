package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Comparisons of reads through the column cache with reads of the store. */
public final class ColumnReads {
    private ColumnReads() {}

    public static Set<Field> fields(Random random) {
        Set<Field> fields = EnumSet.of(Field.PARENT, Field.INODE, Field.TYPE);
        List<Field> all = List.of(Field.values());
        random.ints(random.nextInt(4), 0, all.size()).forEach(i -> fields.add(all.get(i)));
        return fields;
    }

    public static void compare(NamespaceView whole, RandomTreeChanges changes, Random random) {
        NamespaceView view = random.nextBoolean() ? whole : whole.withoutTrash();
        Set<Field> fields = fields(random);
        long one = changes.directory();
        long other = changes.directory();
        compareScan(view, EntryRange.of(one), fields);
        List<EntryKey> keys = new ArrayList<>(
                List.of(new EntryKey(one, changes.name()), new EntryKey(one + 1, changes.name())));
        entries(whole, EntryRange.of(other)).forEach(entry -> keys.add(new EntryKey(other, entry.name())));
        assertEquals(shown(view.batchLookup(MOUNT, keys), fields),
                shown(view.batchLookup(MOUNT, keys, fields), fields));
        compareScan(view, random.nextInt(3) > 0
                ? EntryRange.ALL
                : new EntryRange(Math.min(one, other) + random.nextInt(2), null,
                        Math.max(one, other) + 2 + random.nextInt(2), null),
                fields);
    }

    public static void compareScan(NamespaceView view, EntryRange range, Set<Field> fields) {
        assertEquals(shown(entries(view, range), fields), scan(view, range, fields), () -> range + " " + fields);
    }

    /** Returns the entries of a scan through the cache, in the form of {@link #shown(List, Set)}. */
    public static List<String> scan(NamespaceView view, EntryRange range, Set<Field> fields) {
        return shown(view.scanBlocks(MOUNT, range, fields), fields);
    }

    /** Returns the entries of a scan in the same form, and closes the scan. */
    public static List<String> shown(Rows<EntryBlock> blocks, Set<Field> fields) {
        List<String> cached = new ArrayList<>();
        try (blocks) {
            for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
                for (int i = 0; i < block.count(); i++) {
                    cached.add(shown(block, i, fields));
                }
            }
        }
        return cached;
    }

    public static List<Entry> entries(NamespaceView view, EntryRange range) {
        List<Entry> all = new ArrayList<>();
        try (Rows<Entry> entries = view.scanEntries(MOUNT, range, true)) {
            for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
                all.add(entry);
            }
        }
        return all;
    }

    public static List<String> shown(List<Entry> entries, Set<Field> fields) {
        EntryBlock block = new EntryBlock(1, fields);
        return entries.stream().map(entry -> {
            if (entry == null) {
                return "absent";
            }
            block.clear();
            block.add(entry.name().bytes(), 0, entry.name().length());
            block.set(0, entry);
            return shown(block, 0, fields);
        }).toList();
    }

    private static String shown(EntryBlock block, int i, Set<Field> fields) {
        StringBuilder text = new StringBuilder(block.name(i).escaped());
        for (Field field : fields) {
            long value = block.number(field, i);
            assertEquals(value, block.numbers(field)[i]);
            assertTrue(block.min(field) <= value && value <= block.max(field));
            text.append(' ').append(field.isText() ? block.text(field, i) : value);
        }
        return text.toString();
    }
}
