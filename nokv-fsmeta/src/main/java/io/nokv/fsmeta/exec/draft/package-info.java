/** Drafts, merges, and the comparison of trees by path. Start at {@code TreeMerges}. */
package io.nokv.fsmeta.exec.draft;
