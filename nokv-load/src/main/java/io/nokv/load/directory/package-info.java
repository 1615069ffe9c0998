/**
 * A local directory tree as a source. {@link io.nokv.load.directory.TreeImport} runs an import and returns an
 * {@link io.nokv.load.directory.ImportReport}. {@code DirectorySource} reads the tree through {@link io.nokv.load.posix}, and passes its entries
 * to the writer in {@link io.nokv.load.tree}.
 *
 * <p>Memory grows with the names in the directories on the current path, not with the tree.
 */
package io.nokv.load.directory;
