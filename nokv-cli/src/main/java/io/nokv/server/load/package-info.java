/**
 * Writes a list of paths into a namespace. {@link io.nokv.server.load.ListFiles} reads the files, {@link io.nokv.server.load.ListLoad} chooses
 * the target of each mount, and {@link io.nokv.server.load.TreeMerge} compares the sorted entries with the namespace and writes the
 * differences. There is no checkpoint: a repeated load finds what is already there.
 */
package io.nokv.server.load;
