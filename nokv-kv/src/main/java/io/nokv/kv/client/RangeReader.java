package io.nokv.kv.client;

import io.nokv.raft.region.KeyRange;
import java.util.List;

/** A reader that reads several ranges in one round trip. */
public interface RangeReader extends RowReader {
    /** Returns the first rows of each range, about {@code maxBytes} in all. The ranges have ends, and the first one always advances. */
    List<RangePrefix> prefixes(List<KeyRange> ranges, int maxBytes);
}
