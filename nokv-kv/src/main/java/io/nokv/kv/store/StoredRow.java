package io.nokv.kv.store;

import io.nokv.control.time.Timestamp;

/** A row as a reader sees it. The value belongs to the reader. */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record StoredRow(byte[] value, Timestamp commitTs) {}
