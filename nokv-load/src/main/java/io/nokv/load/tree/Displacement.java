package io.nokv.load.tree;

/** The fate of a stored entry's labels when another file takes its path. The order of the constants is stored, so add new ones at the end. */
public enum Displacement {
    /** The labels are inherited: the other file gets the stored inode, or a new inode with a copy of the labels. */
    INHERITED,
    /** One name of a hard-linked file gets a new inode with a copy of the labels. Its other names keep them. */
    SEPARATED,
    /** The entry is deleted, with everything below it. */
    DELETED
}
