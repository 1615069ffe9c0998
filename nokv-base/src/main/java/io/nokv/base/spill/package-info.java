/**
 * Temporary data that does not fit into memory. Every temporary file of a statement, a transaction or a load comes from a
 * {@link io.nokv.base.spill.TemporarySpace}, which enforces the limits on their size. Two structures are stored in such files:
 * {@link io.nokv.base.spill.SortedRuns} for external sorts, and {@link io.nokv.base.spill.SpillMap}, a sorted map. In a server, the bytes then go
 * through {@link io.nokv.base.vfs} to {@link io.nokv.base.spill.SharedTemporaryFiles}, which bounds the number of file descriptors.
 */
package io.nokv.base.spill;
