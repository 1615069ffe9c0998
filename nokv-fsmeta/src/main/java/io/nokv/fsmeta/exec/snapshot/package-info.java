/** Snapshots, clones, restores, and the comparison of trees by inode. Start at {@code Snapshots} and {@code SubtreeRestore}. */
package io.nokv.fsmeta.exec.snapshot;
