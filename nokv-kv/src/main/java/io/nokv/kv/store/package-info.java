/**
 * The parts of which a store is made. {@link io.nokv.kv.store.KvStore} reads its versioned rows; {@link io.nokv.kv.store.LatchTable} holds keys still while
 * they are judged; on a single server, {@link io.nokv.kv.store.CommitSequencer} gives commits their timestamps and says up to which version everything is
 * durable.
 *
 * <p>A write goes: latches, judge, append (which makes it visible to later evaluations), release the latches, wait for
 * the disk, answer. Latches are released before the disk is waited for, so writers of one hot key share group commits;
 * that is safe because the engine has one log, in which a later write is durable only with the earlier ones.
 *
 * <p>Invariants: commits lie in the log in timestamp order; a read version is handed out only when
 * every commit at or below it is durable or was given up, and no later commit will be at or below it; a lock leaves
 * {@link io.nokv.kv.store.LockIndex} only after readers can see what replaces it. Locks of the JVM guard memory
 * only; everything else waits on promises.
 */
package io.nokv.kv.store;
