/**
 * A transactional store on several machines: the engine of the leader is written to through a replicated region. Start at
 * {@link io.nokv.kv.replica.ReplicatedEngine}, which the leader of a region uses in place of an engine of its own, and at
 * {@link io.nokv.kv.replica.WriteApplier}, which every replica of the region runs.
 *
 * <p>The batch of a commit is proposed to {@code io.nokv.raft.store} as one command. The commit succeeds when the leader has applied that command.
 *
 * <p>The leader evaluates; replicas apply what it wrote, as bytes. A leader begins by taking a new fencing token. From then on the region
 * takes the batches of this token alone, in their order and without gaps, so whatever a former leader still sends changes nothing.
 *
 * <pre>
 * command   = begin | batch                               what the region's log carries
 * begin     = u8:1 u64:token
 * batch     = u8:2 u64:token varint:number op*            numbers of a token count from 1
 * op        = u8:(family code * 2) bytes:key bytes:value  put
 *           | u8:(family code * 2 + 1) bytes:key          delete
 *           | u8:(128 + family code * 2) bytes:from bytes:to  delete a range
 *
 * stored in family DEFAULT, after the beginning of the region and below all keys of the layers above:
 * 00 00            u64:token varint:number                the newest token and its last batch
 * 00 01 key        value                                  a row of family LOCAL of the store on top
 * 00 02, 00 03                                            its change log
 * </pre>
 *
 * <p>A node has a {@link io.nokv.kv.leader.Leadership} for each region, all over one engine. A region is cut between two leaderships, with what
 * the new ones need to know of timestamps and garbage written before ({@link io.nokv.kv.leader.Leadership#cut}).
 *
 * <p>What must hold: nobody hears of a batch before it is applied, and with that on the disks of a majority; a reader has made sure, after its
 * request came, that no other leader had begun.
 */
package io.nokv.kv.replica;
