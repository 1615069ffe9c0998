/**
 * The memory budget of a server, which covers everything whose size clients control. Start with {@link io.nokv.base.memory.ServerMemory}.
 * {@link io.nokv.base.memory.BoundedCache} is the cache for values that can be computed again.
 */
package io.nokv.base.memory;
