package io.nokv.load.tree;

/** The fate of a stored entry's labels when another file takes its path. */
public enum Displacement {
    /** The inode stays, with its labels, and gets the attributes of the other file. */
    IN_PLACE,
    /** A new inode takes the path, and gets a copy of the labels. */
    COPIED,
    /** The entry is deleted, with everything below it. Its successor loses no label if the file has moved. */
    DELETED
}
