package io.nokv.kv.cluster;

/** A request for {@code count} consecutive numbers, at least {@code floor}, from the counter of {@code key}. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Claim(byte[] key, long floor, int count) {}
