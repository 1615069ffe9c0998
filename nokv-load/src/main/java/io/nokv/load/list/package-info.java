/**
 * A list of paths as a source. {@link io.nokv.load.list.ListFiles} opens the files through {@link io.nokv.load.input}, and
 * {@link io.nokv.load.list.ListReader} maps their columns to fields and parses the values. {@link io.nokv.load.list.PathList} sorts the entries
 * on disk and checks that they form a tree, so an invalid list is found before the first write. {@link io.nokv.load.list.ListLoad} then passes
 * the entries of each mount to the writer in {@link io.nokv.load.tree}.
 */
package io.nokv.load.list;
