/**
 * Subtrees of namespaces as streams of nodes. Start at {@link io.nokv.server.trees.Trees}: {@link io.nokv.server.trees.TreeReader} returns the
 * nodes of a directory at one version, depth first, and {@link io.nokv.server.trees.JsonLines} writes them as text.
 *
 * <p>Memory grows with the depth of the tree and with the quotas. Each object belongs to one thread.
 */
package io.nokv.server.trees;
