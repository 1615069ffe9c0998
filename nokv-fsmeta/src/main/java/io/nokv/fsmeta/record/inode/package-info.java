/** The rows of entries: dentries, inodes, the state of directories, attributes and contents. Start at {@link io.nokv.fsmeta.record.inode.DentryRecord}. */
package io.nokv.fsmeta.record.inode;
