/** The memory budget of a server, which covers everything whose size clients control. Start with {@link io.nokv.base.memory.ServerMemory}. */
package io.nokv.base.memory;
