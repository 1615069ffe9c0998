/**
 * The change feed of directories. Changes leave their events as the annotation of their transaction
 * ({@link io.nokv.fsmeta.watch.FeedEvents}), which the store keeps for its retention.
 * {@code ChangeFeed} receives every commit in version order, keeps the last ones in a bounded ring, and
 * passes the events of a directory to each {@code Subscription} of it. A subscription that resumes before
 * the start of the ring reads the store first, so a cursor stays valid across a restart.
 *
 * <p>Every event has a cursor: its place in the commit, counted so that the last one has the commit's version. A commit takes
 * as many versions as it has events, so cursors grow from event to event, none is there twice, and the version of any answer
 * about the namespace is a cursor, too: of everything that the answer does not show yet.
 *
 * <p>A watch of a subtree that is behind reads the commits itself, from the ring or from the store, and picks those of directories that
 * were below the watched one. For all that have caught up, {@code SubtreeRouter} does that once.
 *
 * <p>What is an event: an entry came, went, moved or got other attributes; an attribute of the directory itself was set;
 * the directory itself was removed. A change of a hard-linked inode is an event of each of its entries, the first 256 by
 * parent and name. That mtime and ctime of a directory move because entries came or went is none.
 *
 * <p>In a cluster any node may commit. {@link io.nokv.fsmeta.watch.ChangeFeeds} then has a feed for each watched directory or mount, which
 * {@code FeedPuller} fills from the regions of its keys. The stores select its events with {@link io.nokv.fsmeta.watch.EventFilters}. No committer knows who
 * watches: the event of a directory that goes to the trash with an ancestor is derived by its watcher, in {@code RemovedTree}.
 *
 * <p>Threads: commits arrive on one flow at a time; subscriptions are read by one reader each. Locks guard memory only.
 */
package io.nokv.fsmeta.watch;
