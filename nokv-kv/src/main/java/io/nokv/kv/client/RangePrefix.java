package io.nokv.kv.client;

import io.nokv.kv.store.StoredRow;
import java.util.List;

/**
 * The first rows of a range.
 *
 * @param end the rows are complete below this key; it equals the start of the range if the budget was used up before
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record RangePrefix(List<byte[]> keys, List<StoredRow> rows, byte[] end) {}
