package io.nokv.sql.limit;

import io.nokv.base.memory.MemoryPool;

/**
 * What the clients of all SQL protocols have together.
 *
 * @param sessions open at once
 * @param requestBytes heap for requests in progress
 */
public record ClientLimits(SharedLimit sessions, MemoryPool requestBytes) {}
