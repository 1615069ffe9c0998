/**
 * Reads of one mount at one version or in one transaction: lookups, listings, scans and POSIX permissions. Start at {@code NamespaceReads}, which reads
 * rows from a view of {@code io.nokv.fsmeta.txn}.
 *
 * <p>{@code PathWalk} resolves a path, with the help of {@code DirectoryCache}. The walks of {@code io.nokv.base.tree} go down through a
 * {@code DentryListing} or {@code SubtreeDirectories}, and {@code TreeReadAhead} makes them read ahead in a cluster. Walks up start at
 * {@code NamespaceReads.ancestors}, and share their results in {@code AncestorCache}. {@code RowPrefetch} fetches the rows of many inodes together.
 */
package io.nokv.fsmeta.exec.read;
