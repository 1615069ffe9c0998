package io.nokv.fsmeta.exec.lease;

/** A directory of any mount, by the mount's number and its inode. */
record Directory(long mount, long inode) {}
