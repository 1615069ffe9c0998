package io.nokv.fsmeta.record;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The keys of one journal. They are in group 0 of its mount. The generation distinguishes a journal from the remains of a dropped one.
 *
 * <pre>
 * key = mount 0 'j' generation, then   'c' name                      {@link io.nokv.fsmeta.record.journal.ConsumerRecord}
 *                                      'e' u64:lastId                {@link io.nokv.fsmeta.record.journal.JournalPage}
 *                                      'h'                           {@link io.nokv.fsmeta.record.journal.JournalHead}
 *                                      'm' u64:consumer u64:change   {@link io.nokv.fsmeta.record.journal.ClaimRecord}; change 0 is the lease of the consumer's reader
 *                                      'p' directory 00 u64:lastId   the names that a page has in the directory with this path
 *                                      'q' u64:consumer u64:change   {@link io.nokv.fsmeta.record.journal.ClaimRecord} of a requeued change, until it is finished
 *                                      's' u64:consumer u64:change   {@link io.nokv.fsmeta.record.journal.SetAsideRecord}
 *                                      'u' user 00 u64:lastId        empty: the page has a change of this user
 * </pre>
 */
public record JournalKeys(long mount, long generation) {
    public static final char CONSUMER = 'c';
    public static final char PAGE = 'e';
    public static final char HEAD = 'h';
    public static final char CLAIM = 'm';
    public static final char PATH = 'p';
    public static final char REQUEUED = 'q';
    public static final char SET_ASIDE = 's';
    public static final char USER = 'u';

    /** Returns the key of a mount's {@link io.nokv.fsmeta.record.journal.JournalSettings}. Those of all mounts are adjacent, in the registry. */
    public static byte[] settings(long mount) {
        return Keys.start(Keys.SYSTEM_MOUNT, Keys.MOUNT_GROUP, RowKind.JOURNAL).orderedUnsigned(mount).toBytes();
    }

    /** Returns the prefix of all generations of a mount's journal. For the registry, it is the prefix of the settings. */
    public static byte[] all(long mount) {
        return Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.JOURNAL);
    }

    /** Returns the id at the end of the key of a page, a claim or an index row. */
    public static long idOf(byte[] key) {
        return new ByteReader(key, key.length - Long.BYTES, Long.BYTES).u64();
    }

    /** Returns the value of an index row, with the ends of the paths that it stands for. */
    public static byte[] indexValue(Collection<byte[]> names) {
        ByteWriter out = ValueHeader.write(RowKind.JOURNAL).varint(names.size());
        names.forEach(out::bytes);
        return out.finish();
    }

    public static List<byte[]> indexedNames(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.JOURNAL);
        List<byte[]> names = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            names.add(in.bytes());
        }
        ValueHeader.end(in, version);
        return names;
    }

    private ByteWriter start() {
        return Keys.start(mount, Keys.MOUNT_GROUP, RowKind.JOURNAL).orderedUnsigned(generation);
    }

    public byte[] prefix() {
        return start().toBytes();
    }

    public byte[] head() {
        return start().u8(HEAD).toBytes();
    }

    public byte[] page(long lastId) {
        return start().u8(PAGE).u64(lastId).toBytes();
    }

    /** Returns the key of a consumer. The empty name gives the prefix of all. */
    public byte[] consumer(String name) {
        return start().u8(CONSUMER).raw(name.getBytes(StandardCharsets.UTF_8)).toBytes();
    }

    /** Returns the prefixes of the rows that belong to consumers. The consumer's id follows each. */
    public List<byte[]> rowsOfConsumers() {
        return List.of(start().u8(CLAIM).toBytes(), start().u8(REQUEUED).toBytes(), start().u8(SET_ASIDE).toBytes());
    }

    public byte[] requeued(long consumer, long change) {
        return start().u8(REQUEUED).u64(consumer).u64(change).toBytes();
    }

    public byte[] setAside(long consumer, long change) {
        return start().u8(SET_ASIDE).u64(consumer).u64(change).toBytes();
    }

    public byte[] claim(long consumer, long change) {
        return start().u8(CLAIM).u64(consumer).u64(change).toBytes();
    }

    /** Returns the prefix of the index rows of all directories whose paths start with {@code beginning}. */
    public byte[] paths(byte[] beginning) {
        return start().u8(PATH).raw(beginning).toBytes();
    }

    public byte[] path(byte[] directory, long lastId) {
        return start().u8(PATH).raw(directory).u8(0).u64(lastId).toBytes();
    }

    public byte[] user(String name, long lastId) {
        return start().u8(USER).raw(name.getBytes(StandardCharsets.UTF_8)).u8(0).u64(lastId).toBytes();
    }
}
