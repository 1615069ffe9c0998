/**
 * The file system of {@code nokv fuse}. It changes names through the namespace client, and bytes through {@link io.nokv.content}.
 * {@link io.nokv.gateway.fuse.FuseMount} mounts it.
 *
 * <pre>
 * KernelMount                  the protocol with the kernel: PendingReplies, InodeLimit
 *  NamespaceFiles, Listing     the requests about names and attributes: SharedLookups, XattrRequests
 *  FileRequests                the requests about open files: OpenFiles, DelayedCloses, FileData, WriteBatch, FileCommits, FileLocks
 *  CacheWatch, KernelCache     the invalidation of the kernel's caches
 *  Inodes, Node, FileState     the state of the inodes that the kernel knows
 *  SnapshotFiles               all requests of a mounted snapshot: SnapshotListing, SnapshotInodes, SnapshotLease
 * </pre>
 *
 * Many threads answer requests at once. The lock order is: the cache lock or the owners lock of a file, its read-write lock, the monitor of its node.
 */
package io.nokv.gateway.fuse;
