package io.nokv.fsmeta.exec.table;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.TableWriter.Write;
import io.nokv.fsmeta.txn.RowIngestion;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keys of an index for a {@link RowIngestion}. It accounts for them in steps, so that a quota stops the ingestion early. Used once. */
final class IngestedEntries implements Iterator<byte[]> {
    private static final int STEP_BYTES = 1 << 20;

    /** The receiver of the totals of each step. */
    interface Account {
        void add(long entries, long bytes);
    }

    private final byte[] prefix;
    private final Supplier<@Nullable Write> source;
    private final Consumer<Write> whenLong;
    private final Account account;
    private @Nullable Write pending;
    private byte[] value = Bytes.EMPTY;
    private long entries;
    private long bytes;

    /** @param whenLong receives the entries that cannot be ingested, and accounts for them */
    IngestedEntries(byte[] prefix, Supplier<@Nullable Write> source, Consumer<Write> whenLong, Account account) {
        this.prefix = prefix;
        this.source = source;
        this.whenLong = whenLong;
        this.account = account;
    }

    @Override
    public boolean hasNext() {
        while (pending == null) {
            Write next = source.get();
            if (next == null || bytes >= STEP_BYTES) {
                account.add(entries, bytes);
                entries = 0;
                bytes = 0;
            }
            if (next == null) {
                return false;
            }
            if (Objects.requireNonNull(next.after()).length > RowIngestion.MAX_VALUE_BYTES
                    || next.key().length > TableWriter.MAX_KEY_BYTES) {
                whenLong.accept(next);
            } else {
                pending = next;
            }
        }
        return true;
    }

    @Override
    public byte[] next() {
        Write entry = Objects.requireNonNull(pending);
        pending = null;
        value = Objects.requireNonNull(entry.after());
        entries++;
        bytes += entry.key().length + value.length;
        return Bytes.concat(prefix, entry.key());
    }

    /** Returns the value of the last key. */
    byte[] value() {
        return value;
    }
}
