/**
 * The root log: the history of a cluster's nodes, regions, leaders, mounts, quotas, snapshots and subtree authorities. Each event is written in the
 * batch of its change. The checkpoint of regions and leaders is the stored route table. Start at {@link io.nokv.control.root.RootState}, the
 * reducer; the leader of the root appends with {@link io.nokv.control.root.RootLog}, and any replica is read with {@link io.nokv.control.root.RootReader}.
 *
 * <pre>
 * rows in family LOCAL of the root, written together in one batch
 * 'e' 01 u8:kind subject   event    the checkpoint: the last event of each subject that exists
 * 'e' 02 u64:revision      event    the tail: the newest events, without gaps, and always the last one
 *
 * event = u8:1 varint:revision u64:millis u8:action u8:kind bytes:subject varint:era varint:count (bytes:name bytes:value)*
 * </pre>
 */
package io.nokv.control.root;
