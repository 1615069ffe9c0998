/**
 * Turns rows with paths into a tree. {@link io.nokv.load.list.ListReader} maps columns to fields and parses their values.
 * {@link io.nokv.load.list.PathList} sorts the entries on disk, checks that they form a tree, and returns them depth first. Nothing here
 * changes a namespace, so an invalid list is found before the first write. Each object belongs to one thread.
 */
package io.nokv.load.list;
