/**
 * File contents and the lifetime of their blobs. Start at {@link io.nokv.fsmeta.exec.content.ExtentEdit}, which changes extents, and at
 * {@link io.nokv.fsmeta.exec.content.BlobCollector}, which releases blobs.
 *
 * <p>Invariant: the counter of a blob equals the extents that refer to it in files and in drop rows. A writer only increments counters and writes drop
 * rows. Only the collector decrements, after the mount's horizon has passed the drop.
 */
package io.nokv.fsmeta.exec.content;
